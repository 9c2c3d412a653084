package io.reactorraft.spring.boot.internal.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.reactorraft.coordination.table.TablesAdmin.StoredRow;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.json.JsonParser;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.boot.json.JsonWriter;

/**
 * A row as one line of JSON: {@code {"key":["acme","7"],"value":{…}}}. The value passes as it is stored, so no number loses a digit. A row
 * that a codec has not written as one line of JSON has {@code "base64"} in place of {@code "value"}.
 */
final class RowLines {
    private static final JsonParser JSON = JsonParserFactory.getJsonParser();
    private static final Pattern LINE = Pattern.compile(
            "\\{\\s*\"key\"\\s*:\\s*(\\[(?:[^\\]\"]++|\"(?:[^\"\\\\]++|\\\\.)*+\")*+])\\s*,\\s*"
                    + "(?:\"value\"\\s*:(.*)|\"base64\"\\s*:\\s*\"([^\"]*)\"\\s*)}",
            Pattern.DOTALL);

    private RowLines() {}

    static String write(StoredRow row) {
        byte[] bytes = new byte[row.value().remaining()];
        row.value().duplicate().get(bytes);
        String value = isLineOfJson(bytes)
                ? "\"value\":" + new String(bytes, UTF_8)
                : "\"base64\":\"" + Base64.getEncoder().encodeToString(bytes) + "\"";
        return "{\"key\":" + writeKey(row.key()) + "," + value + "}";
    }

    private static boolean isLineOfJson(byte[] bytes) {
        try {
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return text.indexOf('\n') < 0 && text.indexOf('\r') < 0 && text.equals(text.strip()) && isJson(text);
        } catch (CharacterCodingException binary) {
            return false;
        }
    }

    private static boolean isJson(String text) {
        try {
            return JSON.parseList("[" + text + "]").size() == 1;
        } catch (IllegalArgumentException other) {
            return false;
        }
    }

    static String writeKey(List<String> key) {
        return JsonWriter.standard().writeToString(key);
    }

    static StoredRow read(String line) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches() || (parts.group(2) != null && !isJson(parts.group(2)))) {
            throw new IllegalArgumentException(
                    "it is not JSON of the form {\"key\":[...],\"value\":...}, in this order");
        }
        byte[] value = parts.group(2) == null
                ? Base64.getDecoder().decode(parts.group(3))
                : parts.group(2).strip().getBytes(UTF_8);
        return new StoredRow(readKey(parts.group(1)), ByteBuffer.wrap(value));
    }

    /** Reads a JSON array of the key's components. Any text that does not begin with a bracket is the only component. */
    static List<String> readKey(String text) {
        if (!text.startsWith("[")) {
            return List.of(text);
        }
        if (!isJson(text)) {
            throw new IllegalArgumentException("the key begins with [, but is no JSON array such as [\"acme\",\"7\"]");
        }
        return JSON.parseList(text).stream()
                .map(component -> switch (component) {
                    case String _, Boolean _, Integer _, Long _ -> component.toString();
                    case null, default ->
                        throw new IllegalArgumentException(
                                "a component of a key must be a string, a whole number or a boolean");
                })
                .toList();
    }
}
