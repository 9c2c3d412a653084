package io.reactorraft.coordination.internal.rows;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.reactorraft.coordination.proto.StoredMessage;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;

/** Reads the messages that the tables keep in their own rows, and notes failures in them. */
public final class Stored {

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    public static final Duration MAX_PAUSE = Duration.ofMinutes(1);
    private static final int MAX_ERROR_CHARS = 256;

    private Stored() {}

    public static <T> T parse(Parser<T> parser, ByteString bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException unreadable) {
            throw new UncheckedIOException("a row that the tables keep for themselves is damaged", unreadable);
        }
    }

    public static StoredMessage message(ByteString bytes) {
        return parse(StoredMessage.parser(), bytes);
    }

    /** A pause that ends later than any pause could was set by a clock that has since been corrected. */
    public static boolean isOfWrongClock(long retryMillis, Instant now) {
        return retryMillis - now.toEpochMilli() > 2 * MAX_PAUSE.toMillis();
    }

    /** Counts a failure, and sets the time of the next attempt. */
    public static StoredMessage failed(StoredMessage message, Throwable error, Instant now) {
        String text = error.toString();
        long pauseMillis = FIRST_PAUSE.toMillis() << Math.min(message.getFailures(), Short.SIZE);
        return message.toBuilder()
                .setFailures(message.getFailures() + 1)
                .setError(text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS)))
                .setRetryMillis(now.toEpochMilli() + Math.min(pauseMillis, MAX_PAUSE.toMillis()))
                .build();
    }
}
