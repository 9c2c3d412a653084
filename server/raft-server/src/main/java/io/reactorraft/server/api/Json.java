package io.reactorraft.server.api;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * JSON as trees, so that the order and the names of fields stand where they are written, and nothing is reflected. Trees are read and
 * written without an {@link ObjectMapper}, whose hundreds of classes would take much of a short command's time.
 */
public final class Json {

    /** No request has more than three levels. */
    static final int MAX_REQUEST_DEPTH = 16;

    /** The largest transaction has about 20,000 tokens. A token of one byte may take 50 bytes in a tree, so bytes alone are no limit. */
    static final int MAX_REQUEST_TOKENS = 25_000;

    /** A node of a tree, its place in its parent, and its part of the command that is made from it. */
    private static final long NODE_BYTES = 128;

    /** What the parser of a client's request enforces, before a tree has grown large. */
    public static final StreamReadConstraints REQUEST_LIMITS = StreamReadConstraints.builder()
            .maxNestingDepth(MAX_REQUEST_DEPTH)
            .maxTokenCount(MAX_REQUEST_TOKENS)
            .build();

    private static final JsonFactory FACTORY =
            factory().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();
    private static final JsonFactory OF_REQUESTS =
            FACTORY.rebuild().streamReadConstraints(REQUEST_LIMITS).build();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private Json() {}

    /** The server's JSON has a character beyond 16 bits, such as an emoji, as two escapes. Scripts may search for that spelling. */
    public static JsonFactoryBuilder factory() {
        return JsonFactory.builder().disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8);
    }

    /** A mapper that refuses what has anything twice, or behind its end. */
    public static ObjectMapper strict(MapperBuilder<?, ?> mapper) {
        return mapper.enable(
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                        DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
                .build();
    }

    public static ObjectNode object() {
        return NODES.objectNode();
    }

    /** The tree that these bytes are; what is not JSON, or has anything twice or behind it, is an {@link IOException}. */
    public static JsonNode parse(byte[] bytes) throws IOException {
        return parse(FACTORY, bytes);
    }

    /** As {@link #parse(byte[])}, but also refuses what is beyond the {@link #REQUEST_LIMITS}. */
    public static JsonNode parseRequest(byte[] bytes) throws IOException {
        return parse(OF_REQUESTS, bytes);
    }

    /** Estimates the heap that a parsed request retains, beside the bytes of its texts. */
    public static long treeBytes(JsonNode tree) {
        long bytes = NODE_BYTES;
        for (JsonNode child : tree) {
            bytes += treeBytes(child);
        }
        return bytes;
    }

    /** The refusal of a request that could not be parsed in this format. */
    public static Problem refusal(String field, String format, IOException garbled) {
        if (garbled.getCause() instanceof StreamConstraintsException) {
            return Problem.at(
                    ProblemType.TOO_LARGE,
                    field,
                    "a request has at most " + MAX_REQUEST_DEPTH + " levels, and " + MAX_REQUEST_TOKENS
                            + " names, values and brackets: " + garbled.getMessage());
        }
        return Problem.invalid(field, "is not " + format + ": " + garbled.getMessage());
    }

    private static JsonNode parse(JsonFactory factory, byte[] bytes) throws IOException {
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), bytes)) {
            if (parser.nextToken() == null) {
                return NODES.missingNode();
            }
            JsonNode tree = read(parser);
            if (parser.nextToken() != null) {
                throw new StreamReadException(parser, "Trailing token found after the value");
            }
            return tree;
        } catch (JacksonException garbled) {
            throw checked(garbled);
        }
    }

    /** The value that begins at the current token. The parser limits the depth. */
    private static JsonNode read(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = object();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String name = parser.currentName();
                    parser.nextToken();
                    object.set(name, read(parser));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(read(parser));
                }
                yield array;
            }
            case VALUE_NUMBER_INT ->
                switch (parser.getNumberType()) {
                    case INT -> NODES.numberNode(parser.getIntValue());
                    case LONG -> NODES.numberNode(parser.getLongValue());
                    default -> NODES.numberNode(parser.getBigIntegerValue());
                };
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
            case VALUE_STRING -> NODES.stringNode(parser.getString());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            case VALUE_NULL -> NODES.nullNode();
            default -> throw new StreamReadException(parser, "Expected a value");
        };
    }

    /** A checked exception, so that no caller forgets bad input. It lacks the parser's words for where it read the bytes. */
    public static IOException checked(JacksonException garbled) {
        return new IOException(garbled.getOriginalMessage(), garbled);
    }

    public static byte[] bytes(ObjectNode node) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            write(node, out);
        }
        return bytes.toByteArray();
    }

    /** The same as {@link JsonNode#toString}, which makes a mapper. */
    public static String text(JsonNode node) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(node, out);
        }
        return text.toString();
    }

    private static void write(JsonNode node, JsonGenerator out) {
        switch (node.getNodeType()) {
            case OBJECT -> {
                out.writeStartObject();
                for (Map.Entry<String, JsonNode> field : node.properties()) {
                    out.writeName(field.getKey());
                    write(field.getValue(), out);
                }
                out.writeEndObject();
            }
            case ARRAY -> {
                out.writeStartArray();
                for (JsonNode item : node) {
                    write(item, out);
                }
                out.writeEndArray();
            }
            case STRING, NUMBER, BOOLEAN -> node.serialize(out, null); // these have no settings to look up
            case BINARY -> out.writeBinary(node.binaryValue());
            case NULL, MISSING -> out.writeNull();
            case POJO -> out.writeRawValue(node.toString());
        }
    }
}
