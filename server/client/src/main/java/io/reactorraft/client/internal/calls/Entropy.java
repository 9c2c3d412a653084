package io.reactorraft.client.internal.calls;

import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/** Random bytes that no other client has. Java's usual generator reads a device at each call, which must not happen on the loop. */
public final class Entropy {
    private static final SecureRandom RANDOM = seeded();

    private Entropy() {}

    private static SecureRandom seeded() {
        try {
            return SecureRandom.getInstance("DRBG");
        } catch (NoSuchAlgorithmException otherProviders) {
            return new SecureRandom();
        }
    }

    public static byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }
}
