package io.reactorraft.server.cli.keys;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.text.Base64Text;
import io.reactorraft.server.text.SettingText;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the fields of an entry in an export. An {@link IllegalArgumentException} names a wrong field, but shows no value: it may be a secret. */
final class EntryFields {

    /** The clock that made a deadline may be ahead of this machine's. */
    private static final Duration CLOCKS_DIFFER = Duration.ofHours(1);

    private static final int MAX_SHOWN = 60;

    private EntryFields() {}

    static String string(JsonNode entry, String field) {
        if (!entry.path(field).isString()) {
            throw new IllegalArgumentException(
                    "'" + field + (entry.has(field) ? "' must be a string" : "' is missing"));
        }
        return entry.path(field).asString();
    }

    /** The field {@code text}, {@code base64} or {@code value} of our own format. */
    static ByteString textOrValue(JsonNode entry) {
        List<String> given =
                Stream.of("value", "text", "base64").filter(entry::hasNonNull).toList();
        if (given.size() > 1) {
            throw new IllegalArgumentException("has both '" + given.get(0) + "' and '" + given.get(1) + "'");
        }
        return given.contains("text")
                ? Key.encoded(string(entry, "text"), "'text'")
                : base64(entry, given.isEmpty() ? "value" : given.getFirst(), "; plain text belongs in 'text'");
    }

    /**
     * Gives the put its value. Members of release 0.8 do not know the field {@code base64}, so only binary values go there. A text with many
     * escapes goes into {@code value}, because it could exceed the limit of a request.
     */
    static ObjectNode withValue(ObjectNode put, ByteString value) {
        String base64 = Base64.getEncoder().encodeToString(value.toByteArray());
        if (!value.isValidUtf8()) {
            return put.put("base64", base64);
        }
        ObjectNode plain = Json.object().put("text", value.toStringUtf8());
        ObjectNode encoded = Json.object().put("value", base64);
        boolean isEncoded =
                Json.bytes(plain).length > Json.bytes(encoded).length && Base64Text.isEncodedText(base64, value);
        return put.setAll(isEncoded ? encoded : plain);
    }

    /** Padding is required, or most plain words and numbers would pass for base64. */
    static ByteString base64(JsonNode entry, String field, String advice) {
        String base64 = string(entry, field);
        String why = "'" + field + "' is not base64 with padding" + advice;
        if (base64.length() % 4 != 0) {
            throw new IllegalArgumentException(why);
        }
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(why, wrong);
        }
    }

    /** Whether a number is there and is not 0. Some tools put a number of 64 bits in quotes, and others round it. */
    static boolean isSet(JsonNode entry, String field) {
        JsonNode number = entry.path(field);
        if (entry.hasNonNull(field)
                && !number.isNumber()
                && !number.asString("").matches("-?[0-9]+")) {
            throw new IllegalArgumentException("'" + field + "' must be a number");
        }
        return entry.hasNonNull(field) && number.asDouble(Double.POSITIVE_INFINITY) != 0;
    }

    /** Also with a blank before the time, and without a colon in the offset, as {@code date} prints them. */
    static Instant deadline(String text, Instant now) {
        String shown = "'expiresAt' is '" + SettingText.excerpt(text, MAX_SHOWN) + "', ";
        Instant deadline;
        try {
            deadline = Instant.parse(text.replace(' ', 'T').replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2"));
        } catch (DateTimeParseException wrong) {
            throw new IllegalArgumentException(shown + "not a time with a zone like 2030-01-31T12:00:00Z", wrong);
        }
        if (deadline.isAfter(now.plus(Transactions.MAX_TTL).plus(CLOCKS_DIFFER))) {
            throw new IllegalArgumentException(shown + "more than " + Transactions.MAX_TTL.toDays() + " days from now");
        }
        return deadline;
    }
}
