package io.reactorraft.server.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.reactorraft.coordination.store.Commands;
import io.reactorraft.coordination.store.Key;
import io.reactorraft.coordination.store.Transactions;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One line of {@code range -o json}.
 *
 * @param expiresAt null if the key has no deadline
 * @param ofSession whether the key ends with a session
 */
record ExportedKey(Key key, ByteString value, @Nullable Instant expiresAt, boolean ofSession) {

    private static final List<String> FIELDS = List.of("key", "value", "text", "revision", "expiresAt", "session");

    /** The clock that made a deadline may be ahead of this machine's. */
    private static final Duration CLOCKS_DIFFER = Duration.ofHours(1);

    private static final int MAX_SHOWN = 60;

    /** Reads and checks a whole file, or standard input for {@code -}. */
    static List<ExportedKey> readAll(String file, Instant now) throws IOException {
        List<ExportedKey> all = new ArrayList<>();
        Map<Key, Integer> lines = new HashMap<>();
        try (JsonInput input = JsonInput.open(file, "what 'raft-server range -o json' prints")) {
            for (JsonNode entry = input.next(); entry != null; entry = input.next()) {
                ExportedKey read = read(input, entry, now);
                Integer first = lines.putIfAbsent(read.key(), input.line());
                if (first != null) {
                    throw input.refused("the key '" + read.key() + "' is in line " + first + " already");
                }
                all.add(read);
            }
        }
        return all;
    }

    private static ExportedKey read(JsonInput input, JsonNode entry, Instant now) {
        entry.fieldNames().forEachRemaining(name -> {
            if (!FIELDS.contains(name)) { // a misspelt deadline would make the key permanent
                throw input.unexpected("has the unknown field '" + SettingText.excerpt(name, MAX_SHOWN) + "'");
            }
        });
        try {
            return new ExportedKey(
                    Key.of(string(entry, "key")),
                    value(entry),
                    entry.hasNonNull("expiresAt") ? deadline(string(entry, "expiresAt"), now) : null,
                    entry.hasNonNull("session"));
        } catch (IllegalArgumentException wrong) {
            throw input.refused(String.valueOf(wrong.getMessage()));
        }
    }

    private static String string(JsonNode entry, String field) {
        if (!entry.path(field).isTextual()) {
            throw new IllegalArgumentException(
                    "'" + field + (entry.has(field) ? "' must be a string" : "' is missing"));
        }
        return entry.path(field).asText();
    }

    private static ByteString value(JsonNode entry) {
        if (entry.hasNonNull("text") && entry.hasNonNull("value")) {
            throw new IllegalArgumentException("has both 'value' and 'text'");
        }
        ByteString value = entry.hasNonNull("text") ? utf8(string(entry, "text")) : decoded(string(entry, "value"));
        if (value.size() > Commands.MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "a value has at most " + Commands.MAX_VALUE_BYTES + " bytes, this one " + value.size());
        }
        return value;
    }

    private static ByteString utf8(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("'text' has half of a surrogate pair");
        }
        return ByteString.copyFromUtf8(text);
    }

    /** Padding is required, or most plain words and numbers would pass for base64. The message shows no value: it may be a secret. */
    private static ByteString decoded(String base64) {
        String why = "'value' is not base64 with padding; plain text belongs in 'text'";
        if (base64.length() % 4 != 0) {
            throw new IllegalArgumentException(why);
        }
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(why, wrong);
        }
    }

    /** Also with a blank before the time, and without a colon in the offset, as {@code date} prints them. */
    private static Instant deadline(String text, Instant now) {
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

    boolean hasExpired(Instant now) {
        return expiresAt != null && !expiresAt.isAfter(now);
    }

    /** The change of a transaction. The time that is left is rounded up, so that the key does not expire early. */
    ObjectNode put(Instant now) {
        ObjectNode put = Json.object().put("put", key.toString()).put("value", value.toByteArray());
        if (expiresAt != null) {
            long seconds = Duration.between(now, expiresAt).minusNanos(1).toSeconds() + 1;
            put.put("ttl", Math.min(seconds, Transactions.MAX_TTL.toSeconds()) + "s");
        }
        return put;
    }

    /** What the put counts against the limit of a transaction. */
    int bytes() {
        return key.bytes().size() + value.size();
    }
}
