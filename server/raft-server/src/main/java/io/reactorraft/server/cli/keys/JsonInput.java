package io.reactorraft.server.cli.keys;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.text.SettingText;
import java.io.BufferedInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * JSON from a file or from standard input, one value after the other. The parser recognizes UTF-8, UTF-16 and UTF-32, with or without a
 * byte-order mark. A refusal names the file and the line. For one thread.
 */
final class JsonInput implements AutoCloseable {

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS) // it reads one value of many
            .build();

    /** The ends of the parser's messages, which speak of its grammar and its options. */
    private static final String FOR_PROGRAMMERS =
            "(: was expecting \\(JSON|: expected a valid|: enable | \\(for \\w+ starting at| \\(not recognized as).*";

    private static final int MAX_SHOWN = 60;
    private static final byte[] UTF_8_MARK = "\uFEFF".getBytes(StandardCharsets.UTF_8);

    /**
     * A value other than an object with fields.
     *
     * @param path the names that lead to the value, joined by slashes
     * @param token the first token of the value
     * @param text the content of a string, or a number or a boolean as the file spells it
     */
    record Leaf(String path, JsonToken token, String text) {}

    private final String name;
    private final String expected;
    private final JsonParser parser;
    private int line = 1;

    private JsonInput(String name, String expected, InputStream content) throws IOException {
        this.name = name;
        this.expected = expected;
        try {
            this.parser = MAPPER.createParser(emptyIfOnlyMark(content));
        } catch (JacksonException noKnownEncoding) {
            content.close();
            throw notJson(noKnownEncoding.getOriginalMessage());
        }
    }

    /** The parser recognizes a byte-order mark only if more follows, but editors on Windows also put one in an empty file. */
    private static InputStream emptyIfOnlyMark(InputStream content) throws IOException {
        InputStream in = new BufferedInputStream(content);
        in.mark(UTF_8_MARK.length + 1);
        if (!Arrays.equals(in.readNBytes(UTF_8_MARK.length + 1), UTF_8_MARK)) {
            in.reset();
        }
        return in;
    }

    /**
     * Opens a file, or standard input for {@code -}.
     *
     * @param expected describes the right content to somebody who gave another kind of file
     */
    static JsonInput open(String file, String expected) throws IOException {
        if (file.equals("-")) {
            return new JsonInput("standard input", expected, System.in);
        }
        Path path = FlagValues.path(file);
        if (Files.isDirectory(path)) {
            throw new RequestFailedException(ExitCode.REFUSED, path + " is a folder");
        }
        return new JsonInput(path.toString(), expected, Files.newInputStream(path));
    }

    /** The next object, or null at the end. The objects may stand in an array, where {@code jq} and PowerShell put them. */
    @Nullable
    ObjectNode next() throws IOException {
        return next(Map.of());
    }

    /**
     * As {@link #next()}, for an object that may be huge.
     *
     * @param streamed by the name of a field, who gets the objects of its array one by one. The array is empty in the result
     */
    @Nullable
    ObjectNode next(Map<String, Consumer<ObjectNode>> streamed) throws IOException {
        try {
            return skipArrays() ? object(streamed) : null;
        } catch (JacksonException garbled) {
            throw notJson(garbled);
        }
    }

    /** Passes on the leaves of all remaining objects. During each call, {@link #line()} is that of the leaf's name. */
    void forEachLeaf(Consumer<Leaf> leaves) throws IOException {
        try {
            while (skipArrays()) {
                beginObject();
                leavesBelow("", leaves);
            }
        } catch (JacksonException garbled) {
            throw notJson(garbled);
        }
    }

    /** Returns false at the end of the input. */
    private boolean skipArrays() {
        JsonToken token = parser.nextToken();
        while (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY) {
            token = parser.nextToken();
        }
        return token != null;
    }

    /** Returns false if the object is empty. The parser limits the depth. */
    private boolean leavesBelow(String folder, Consumer<Leaf> leaves) {
        boolean hasFields = false;
        for (String field = parser.nextName(); field != null; field = parser.nextName()) {
            hasFields = true;
            line = parser.currentTokenLocation().getLineNr();
            JsonToken token = parser.nextToken();
            if (token != JsonToken.START_OBJECT || !leavesBelow(folder + field + "/", leaves)) {
                leaves.accept(new Leaf(folder + field, token, parser.getString()));
                parser.skipChildren();
            }
        }
        return hasFields;
    }

    private void beginObject() {
        line = parser.currentTokenLocation().getLineNr();
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            throw unexpected("is not a JSON object");
        }
    }

    private ObjectNode object(Map<String, Consumer<ObjectNode>> streamed) {
        beginObject();
        int firstLine = line;
        ObjectNode object = Json.object();
        for (String field = parser.nextName(); field != null; field = parser.nextName()) {
            Consumer<ObjectNode> elements = streamed.get(field);
            if (parser.nextToken() == JsonToken.START_ARRAY && elements != null) {
                object.putArray(field);
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    elements.accept(object(Map.of()));
                }
            } else {
                object.set(field, MAPPER.readTree(parser));
            }
        }
        line = firstLine;
        return object;
    }

    /** Refuses all other fields: what they say would be lost. A misspelt deadline, for instance, would make a key permanent. */
    void only(JsonNode object, List<String> known) {
        object.propertyNames().forEach(field -> {
            if (!known.contains(field)) {
                throw unexpected("has the unknown field '" + SettingText.excerpt(field, MAX_SHOWN) + "'");
            }
        });
    }

    /** Throws if the input could not be read at all, which is no fault of its content. */
    private static String reason(JacksonException failure) throws IOException {
        if (failure.getCause() instanceof IOException unread && !(unread instanceof CharConversionException)) {
            throw unread;
        }
        return failure.getOriginalMessage();
    }

    private RequestFailedException notJson(JacksonException garbled) throws IOException {
        line = parser.currentLocation().getLineNr();
        return notJson(reason(garbled));
    }

    private RequestFailedException notJson(String reason) {
        if (reason.startsWith("Unexpected end-of-input")) {
            return refused("ends in the middle of its JSON: it is cut off, or a bracket or a quote is missing");
        }
        if (reason.startsWith("Invalid UTF-") || reason.startsWith("Illegal character ((CTRL-CHAR")) {
            return refused(
                    "is packed or binary, or has a character in another encoding, or a typographic quote or blank:"
                            + " save the file as UTF-8, with plain quotes");
        }
        return unexpected("is not JSON: " + reason.replaceFirst(FOR_PROGRAMMERS, ""));
    }

    String name() {
        return name;
    }

    /** The line in which the last object begins. */
    int line() {
        return line;
    }

    RequestFailedException refused(String why) {
        return new RequestFailedException(ExitCode.REFUSED, name + ":" + line + ": " + why + "; nothing was changed");
    }

    /** As {@link #refused}, and says what the input should be. */
    RequestFailedException unexpected(String why) {
        return refused(why + "; expected " + expected);
    }

    @Override
    public void close() {
        parser.close();
    }
}
