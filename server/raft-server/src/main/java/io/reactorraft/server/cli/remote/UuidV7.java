package io.reactorraft.server.cli.remote;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.store.IdempotencyKey;
import java.security.SecureRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Makes UUIDs of version 7 (RFC 9562, 5.7): milliseconds since 1970, then randomness. */
public final class UuidV7 {

    private static final SecureRandom RANDOM = new SecureRandom();

    private UuidV7() {}

    static UUID next() {
        long high = System.currentTimeMillis() << 16 | 7 << 12 | RANDOM.nextInt(1 << 12);
        long low = (RANDOM.nextLong() & ~(0b11L << 62)) | 0b10L << 62;
        return new UUID(high, low);
    }

    /** The idempotency key that was given, else a new one. An invalid key is refused here, with the name of its flag. */
    public static String orNext(@Nullable String given) {
        if (given == null) {
            return next().toString();
        }
        try {
            IdempotencyKey.parse(given);
        } catch (IllegalArgumentException wrong) {
            throw new RequestFailedException(ExitCode.REFUSED, "--idempotency-key " + wrong.getMessage());
        }
        return given;
    }
}
