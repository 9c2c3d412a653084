package io.reactorraft.spring.boot.internal.monitoring;

import static io.reactorraft.spring.boot.internal.monitoring.RowLines.MAX_ROW_BYTES;

import io.reactorraft.coordination.table.TablesAdmin.StoredRow;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StreamUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;

/**
 * Reads the rows of a file one at a time, in any layout: one after the other, in arrays, or in the pages of {@link TablesEndpoint}. The parser
 * only finds where a value begins and ends. The value's bytes come from the file, so nothing in it is converted. For one thread.
 */
final class RowParser {
    private static final String FORM = "{\"key\":[...],\"value\":...}";
    private static final String NOT_UTF_8 = "it is not UTF-8: save the file with that encoding, and unpacked";

    /** The ends of the parser's messages, which speak of its grammar and its options. */
    private static final String FOR_PROGRAMMERS = "(?s)(: was expecting \\(JSON|: expected a valid|: enable "
            + "| \\(for \\w+ starting at| \\(not recognized as|, from `).*";

    /** @param number the line in which the row begins */
    record Line(int number, StoredRow row) {}

    /** The file is not readable from this line on. All rows ahead of it have been passed on. */
    static final class UnreadableException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        final int line;

        UnreadableException(int line, String cause) {
            super(cause);
            this.line = line;
        }
    }

    private final FileChannel file;
    private final JsonParser parser;
    private final Consumer<Line> rows;

    /** Where the row begins that is being read, or null between rows. */
    private @Nullable TokenStreamLocation start;

    private RowParser(FileChannel file, JsonParser parser, Consumer<Line> rows) {
        this.file = file;
        this.parser = parser;
        this.rows = rows;
    }

    /** Passes on each row of a file whose position is at its beginning. */
    static void read(FileChannel file, Consumer<Line> rows) throws IOException {
        // The parser recognizes a byte order mark only if more follows, but editors on Windows also put one in an empty
        // file.
        // The last value is fetched after the parser has reached the end, so the stream must not close the file.
        var bytes = new SequenceInputStream(
                StreamUtils.nonClosing(Channels.newInputStream(file)), new ByteArrayInputStream(new byte[] {' '}));
        try (JsonParser parser = RowLines.FILES.createParser(ObjectReadContext.empty(), bytes)) {
            new RowParser(file, parser, rows).readAll();
        } catch (JacksonException noKnownEncoding) {
            throw new UnreadableException(1, NOT_UTF_8);
        }
    }

    private void readAll() throws IOException {
        if (parser.currentLocation().getByteOffset() < 0) {
            throw refused(NOT_UTF_8); // The parser has found UTF-16 or UTF-32.
        }
        try {
            while (parser.nextToken() != null) {
                if (parser.hasToken(JsonToken.START_ARRAY)) {
                    readArray();
                } else {
                    readObject(true);
                }
            }
        } catch (JacksonIOException unread) {
            throw unread.getCause();
        } catch (JacksonException garbled) {
            throw refused(causeOf(garbled));
        }
    }

    private void readArray() throws IOException {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            readObject(false);
        }
    }

    private void readObject(boolean mayBePage) throws IOException {
        TokenStreamLocation first = parser.currentTokenLocation();
        start = first;
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            throw refused("it is no JSON object of the form " + FORM);
        }
        String field = parser.nextName();
        if (mayBePage && ("rows".equals(field) || "next".equals(field))) {
            readPage(field);
        } else {
            rows.accept(new Line(first.getLineNr(), readRow(field)));
        }
        start = null;
    }

    private void readPage(String firstField) throws IOException {
        for (String field = firstField; field != null; field = parser.nextName()) {
            start = parser.currentTokenLocation();
            JsonToken token = parser.nextToken();
            if (field.equals("rows") && token == JsonToken.START_ARRAY) {
                start = null;
                readArray();
            } else if (field.equals("next")) {
                readKey();
            } else {
                throw refused("a page has only the array 'rows' and the key 'next', got the field '" + field + "'");
            }
            start = null;
        }
    }

    private StoredRow readRow(@Nullable String firstField) throws IOException {
        List<String> key = null;
        ByteBuffer value = null;
        for (String field = firstField; field != null; field = parser.nextName()) {
            parser.nextToken();
            switch (field) {
                case "key" -> key = readKey();
                case "value", "base64" -> {
                    if (value != null) {
                        throw refused("the row has both 'value' and 'base64': remove one");
                    }
                    value = field.equals("value") ? readValue() : readBase64();
                }
                default -> throw refused("the row has the unknown field '" + field + "', and needs the form " + FORM);
            }
        }
        if (key == null || value == null) {
            throw refused("the row lacks the field '" + (key == null ? "key" : "value") + "' of the form " + FORM);
        }
        return new StoredRow(key, value);
    }

    private List<String> readKey() {
        try {
            return RowLines.readKey(parser);
        } catch (IllegalArgumentException unfit) {
            throw refused(String.valueOf(unfit.getMessage()));
        }
    }

    private ByteBuffer readValue() throws IOException {
        long from = parser.currentTokenLocation().getByteOffset();
        // Token by token, because the parser keeps the names of an object to find a repeated one.
        for (int depth = depthChange(parser.currentToken()); depth > 0; depth += depthChange(parser.nextToken())) {
            lengthSince(from);
        }
        parser.finishToken();
        ByteBuffer value = ByteBuffer.allocate(lengthSince(from));
        while (value.hasRemaining()) {
            if (file.read(value, from + value.position()) < 0) {
                throw new EOFException("it has become shorter during the import");
            }
        }
        return value.flip();
    }

    private static int depthChange(JsonToken token) {
        return (token.isStructStart() ? 1 : 0) - (token.isStructEnd() ? 1 : 0);
    }

    private int lengthSince(long from) {
        long length = parser.currentLocation().getByteOffset() - from;
        if (length > MAX_ROW_BYTES) {
            throw refused("the value has more than " + MAX_ROW_BYTES + " bytes");
        }
        return (int) length;
    }

    private ByteBuffer readBase64() {
        if (!parser.hasToken(JsonToken.VALUE_STRING)) {
            throw refused("the field 'base64' is no string");
        }
        try {
            return ByteBuffer.wrap(Base64.getDecoder().decode(parser.getString()));
        } catch (IllegalArgumentException other) {
            throw refused("the field 'base64' is not Base64: " + other.getMessage());
        }
    }

    private String causeOf(JacksonException garbled) {
        String message = garbled.getOriginalMessage();
        if (message.startsWith("Unexpected end-of-input")) {
            return "the file ends in the middle of its JSON: it is cut off, or a bracket or a quote is missing";
        }
        if (garbled instanceof StreamConstraintsException) {
            return "it is too large: " + message.replaceFirst(FOR_PROGRAMMERS, ")");
        }
        int line = parser.currentLocation().getLineNr();
        String place = start == null || start.getLineNr() == line ? "" : " in line " + line;
        if (message.startsWith("Invalid UTF-") || message.startsWith("Illegal character ((CTRL-CHAR")) {
            return "it is not UTF-8" + place + ", or has a typographic quote or blank:"
                    + " save the file as UTF-8, unpacked and with plain quotes";
        }
        return "it is not JSON" + place + ": " + message.replaceFirst(FOR_PROGRAMMERS, "");
    }

    /** A missing bracket shows only in a later line, so the row's first line is to blame. */
    private UnreadableException refused(String cause) {
        return new UnreadableException((start == null ? parser.currentLocation() : start).getLineNr(), cause);
    }
}
