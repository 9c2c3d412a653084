package io.reactorraft.spring.boot.internal.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.reactorraft.coordination.table.TablesAdmin.StoredRow;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.json.JsonWriter;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/**
 * A row as one line of JSON: {@code {"key":["acme","7"],"value":{…}}}. The value passes as it is stored, so no number loses a digit. A value
 * that {@link RowParser} would not give back unchanged is written as {@code "base64"}. The components of a key are always strings, because
 * JavaScript and jq round large numbers.
 */
final class RowLines {
    /** The largest row of a table fits, also as Base64 or indented. */
    static final int MAX_ROW_BYTES = 4 << 20;

    /** A deeper value is written as Base64. */
    static final int MAX_VALUE_DEPTH = 1_000;

    static final int MAX_KEY_COMPONENTS = 1_024;

    /** In a page, a value lies in its row, in the array of rows, and in the page. */
    static final JsonFactory FILES = factory(MAX_VALUE_DEPTH + 3);

    private static final JsonFactory VALUES = factory(MAX_VALUE_DEPTH);

    /** A whole pair is one code point to a pattern, and does not match. */
    private static final Pattern HALF_A_PAIR = Pattern.compile("\\p{Cs}");

    private RowLines() {}

    private static JsonFactory factory(int maxDepth) {
        return JsonFactory.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(maxDepth)
                        .maxStringLength(MAX_ROW_BYTES)
                        .maxNumberLength(MAX_ROW_BYTES)
                        .build())
                .build();
    }

    static String write(StoredRow row) {
        byte[] bytes = new byte[row.value().remaining()];
        row.value().duplicate().get(bytes);
        String value = isLineOfJson(bytes)
                ? "\"value\":" + new String(bytes, UTF_8)
                : "\"base64\":\"" + Base64.getEncoder().encodeToString(bytes) + "\"";
        return "{\"key\":" + writeKey(row.key()) + "," + value + "}";
    }

    /** The parser passes over blanks and a byte order mark, which an import would then lose. */
    private static boolean isLineOfJson(byte[] bytes) {
        try (JsonParser parser = VALUES.createParser(ObjectReadContext.empty(), bytes)) {
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return text.indexOf('\n') < 0
                    && text.indexOf('\r') < 0
                    && text.equals(text.strip())
                    && parser.nextToken() != null
                    && parser.currentTokenLocation().getByteOffset() == 0
                    && parser.skipChildren().nextToken() == null;
        } catch (CharacterCodingException | JacksonException other) {
            return false;
        }
    }

    /** UTF-8 has no bytes for half a surrogate pair, so it is escaped. */
    static String writeKey(List<String> key) {
        return HALF_A_PAIR
                .matcher(JsonWriter.standard().writeToString(key))
                .replaceAll(half -> "\\\\u%04X".formatted((int) half.group().charAt(0)));
    }

    /** Reads the value of a request. */
    static ByteBuffer readValue(String text) {
        if (HALF_A_PAIR.matcher(text).find()) {
            throw new IllegalArgumentException("the value has half a surrogate pair, which UTF-8 cannot store:"
                    + " escape it in the value's own JSON, as an export does");
        }
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    /** Reads the key of a request, which is a JSON array. Any text that does not begin with a bracket is the only component. */
    static List<String> readKey(String text) {
        if (!text.startsWith("[")) {
            return List.of(text);
        }
        String noArray = "the key begins with [, but is no JSON array such as [\"acme\",\"7\"]."
                + " If it is a single component, write " + writeKey(List.of(text));
        try (JsonParser parser = VALUES.createParser(ObjectReadContext.empty(), text)) {
            parser.nextToken();
            List<String> key = readKey(parser);
            if (parser.nextToken() != null) {
                throw new IllegalArgumentException(noArray);
            }
            return key;
        } catch (JacksonException other) {
            throw new IllegalArgumentException(noArray, other);
        }
    }

    /** Reads the array or the single component that begins at the parser's token. */
    static List<String> readKey(JsonParser parser) {
        if (!parser.hasToken(JsonToken.START_ARRAY)) {
            return List.of(component(parser));
        }
        List<String> key = new ArrayList<>();
        for (long length = 0; parser.nextToken() != JsonToken.END_ARRAY; ) {
            key.add(component(parser));
            length += key.getLast().length();
            if (key.size() > MAX_KEY_COMPONENTS || length > MAX_ROW_BYTES) {
                throw new IllegalArgumentException("the key is too long");
            }
        }
        return List.copyOf(key);
    }

    private static String component(JsonParser parser) {
        return switch (parser.currentToken()) {
            case VALUE_STRING, VALUE_NUMBER_INT, VALUE_TRUE, VALUE_FALSE -> parser.getString();
            case START_OBJECT ->
                throw new IllegalArgumentException(
                        "a key is no object: write its components as an array, such as [\"acme\",\"7\"]");
            default ->
                throw new IllegalArgumentException("a component of a key must be a string, a whole number or a boolean,"
                        + " got " + parser.getString());
        };
    }
}
