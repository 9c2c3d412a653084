package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.rows.KeyBytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The hashes by which a retry is recognized, also by a release whose class of the request has more or fewer properties.
 *
 * <p>They are stored, so this form must never change: 16 bytes for the whole request, and if it has properties, a salt of 4 bytes and then
 * 4 bytes each for the path and the value of each property. A caller chooses the values, and could find two with the same short hash. But
 * no caller learns the salt.
 *
 * @param name the stored name of the request's class
 * @param properties the value of each path
 */
record RequestHashes(String name, ByteString canonical, Map<String, ByteBuffer> properties) {

    /** A request with more paths is only compared as a whole, so that the hashes take at most about 2 KiB. */
    static final int MAX_PROPERTIES = 256;

    private static final int WHOLE_BYTES = 16;

    ByteString encode() {
        if (properties.isEmpty() || properties.size() > MAX_PROPERTIES) {
            return whole();
        }
        int salt = ThreadLocalRandom.current().nextInt();
        ByteBuffer parts = ByteBuffer.allocate(Integer.BYTES + properties.size() * Long.BYTES)
                .putInt(salt);
        byPath(salt).forEach((path, value) -> parts.putInt(path).putInt(value));
        return whole().concat(ByteString.copyFrom(parts.flip()));
    }

    /** Returns whether the stored hashes are of this request, as far as both classes know it. */
    boolean match(ByteString stored) {
        if (stored.startsWith(whole())) {
            return true;
        }
        if (stored.size() <= WHOLE_BYTES || properties.isEmpty()) {
            return false;
        }
        ByteBuffer parts = stored.substring(WHOLE_BYTES).asReadOnlyByteBuffer();
        Map<Integer, Integer> own = byPath(parts.getInt());
        Map<Integer, Integer> other = new HashMap<>();
        while (parts.hasRemaining()) {
            other.put(parts.getInt(), parts.getInt());
        }
        // With the same paths, the hash of the whole has decided. If each side has paths of its own, no class has only
        // gained some.
        return own.size() > other.size()
                ? own.entrySet().containsAll(other.entrySet())
                : own.size() < other.size() && other.entrySet().containsAll(own.entrySet());
    }

    private ByteString whole() {
        return ByteString.copyFrom(sha256(KeyBytes.of(name), canonical.toByteArray()), WHOLE_BYTES);
    }

    private Map<Integer, Integer> byPath(int salt) {
        Map<Integer, Integer> hashes = new HashMap<>();
        properties.forEach((path, value) -> {
            byte[] place = KeyBytes.concat(KeyBytes.of(name), KeyBytes.of(path));
            byte[] content = ByteString.copyFrom(value.duplicate()).toByteArray();
            hashes.put(
                    sha256(place).getInt(),
                    sha256(KeyBytes.of(salt), place, content).getInt());
        });
        return hashes;
    }

    static ByteBuffer sha256(byte[]... parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (byte[] part : parts) {
                digest.update(part);
            }
            return ByteBuffer.wrap(digest.digest());
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError("every JDK has SHA-256", impossible);
        }
    }
}
