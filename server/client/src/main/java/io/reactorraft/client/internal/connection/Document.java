package io.reactorraft.client.internal.connection;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** An object of JSON, to a server or from a server. A field that is null counts as absent. One thread at a time. */
public final class Document {
    /** Writes a character beyond 16 bits as two escapes, as the servers do. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .build();

    private final Map<String, Object> fields = new LinkedHashMap<>();

    /** Throws a {@link Failure} if the bytes are no object of JSON. */
    public static Document parse(byte[] json) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw Failure.garbled("it is no object of JSON");
            }
            return object(parser);
        } catch (JacksonException _) {
            throw Failure.garbled("it is no JSON");
        }
    }

    private static Document object(JsonParser parser) {
        Document document = new Document();
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            document.with(parser.currentName(), value(parser, parser.nextToken()));
        }
        return document;
    }

    /** Null for the kinds of values that no route needs. */
    private static @Nullable Object value(JsonParser parser, JsonToken token) {
        return switch (token) {
            case START_OBJECT -> object(parser);
            case START_ARRAY -> array(parser);
            case VALUE_STRING -> parser.getString();
            case VALUE_NUMBER_INT -> parser.getNumberValue();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> null;
        };
    }

    private static Document[] array(JsonParser parser) {
        List<Document> objects = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (value(parser, parser.currentToken()) instanceof Document object) {
                objects.add(object);
            }
        }
        return objects.toArray(Document[]::new);
    }

    /** Sets a field to a text, a number, a flag, bytes or an array of documents. Null removes the field. */
    public Document with(String name, @Nullable Object value) {
        fields.compute(name, (same, before) -> value);
        return this;
    }

    public byte[] toJson() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
            writeTo(json);
        }
        return bytes.toByteArray();
    }

    private void writeTo(JsonGenerator json) {
        json.writeStartObject();
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            json.writeName(field.getKey());
            switch (field.getValue()) {
                case Document[] objects -> {
                    json.writeStartArray();
                    for (Document object : objects) {
                        object.writeTo(json);
                    }
                    json.writeEndArray();
                }
                case byte[] bytes -> { // The JDK encodes several times as fast as Jackson.
                    byte[] base64 = Base64.getEncoder().encode(bytes);
                    json.writeRawUTF8String(base64, 0, base64.length);
                }
                case String text -> json.writeString(text);
                case Boolean flag -> json.writeBoolean(flag);
                case Number number -> json.writeNumber(number.toString());
                default -> throw new IllegalArgumentException("JSON has no value for the field " + field.getKey());
            }
        }
        json.writeEndObject();
    }

    public boolean has(String name) {
        return fields.containsKey(name);
    }

    public Optional<String> findText(String name) {
        return fields.get(name) instanceof String text ? Optional.of(text) : Optional.empty();
    }

    public String text(String name) {
        return findText(name).orElseThrow(() -> missing(name));
    }

    public long number(String name) {
        if (fields.get(name) instanceof Number number) {
            return number.longValue();
        }
        throw missing(name);
    }

    public long numberOr(String name, long absent) {
        return fields.containsKey(name) ? number(name) : absent;
    }

    public boolean isTrue(String name) {
        return fields.get(name) instanceof Boolean flag && flag;
    }

    public ByteString bytes(String name) {
        return UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(text(name)));
    }

    /** Empty if there is no such array. */
    public List<Document> objects(String name) {
        return fields.get(name) instanceof Document[] objects ? List.of(objects) : List.of();
    }

    private static Failure missing(String name) {
        return Failure.garbled("it has no field '" + name + "'");
    }
}
