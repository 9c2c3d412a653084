package io.reactorraft.server.access;

import io.reactorraft.server.text.EnumNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A client that was admitted.
 *
 * @param name for the log
 * @param id tells whose a session is. The replicated state keeps it, so it is the same on all members and in all releases. 0: nobody's
 */
public record Caller(String name, Rights rights, long id) {

    /** Where nobody has to show a token. */
    static final Caller ANYBODY = new Caller("somebody without a token", Rights.everywhere(Role.ADMIN), 0);

    private static final byte BY_NAME = 1;
    private static final byte BY_TOKEN = 2;
    private static final byte BY_SECRET = 3;
    private static final byte WITH_DATA = 4;

    /** Tokens with the same name are one caller, so a token can be replaced while its sessions live. */
    Caller(String name, Rights rights) {
        this(name, rights, id(BY_NAME, name.getBytes(StandardCharsets.UTF_8)));
    }

    /** A token without a name stays the same caller when its line moves. */
    static Caller unnamed(Rights rights, int line, byte[] tokenHash) {
        return new Caller(EnumNames.of(rights.highest()) + " of line " + line, rights, id(BY_TOKEN, tokenHash));
    }

    /** The highest role that the caller has for any prefix. */
    public Role role() {
        return rights.highest();
    }

    /** A hash of the data that is this caller's own, and the same on all members and in all releases. */
    long hashWith(byte[] data) {
        return id(
                WITH_DATA,
                ByteBuffer.allocate(Long.BYTES + data.length)
                        .putLong(id)
                        .put(data)
                        .array());
    }

    /** The id of a client that proves by a secret which sessions are its own. */
    public static long ofSecret(byte[] secret) {
        return id(BY_SECRET, secret);
    }

    private static long id(byte domain, byte[] of) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(domain);
            return ByteBuffer.wrap(digest.digest(of)).getLong() | 1; // never 0
        } catch (NoSuchAlgorithmException impossible) { // every JDK has it
            throw new IllegalStateException(impossible);
        }
    }
}
