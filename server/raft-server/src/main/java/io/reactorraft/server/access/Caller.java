package io.reactorraft.server.access;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.store.Digest;
import io.reactorraft.server.EnumNames;

/**
 * Somebody who was let in.
 *
 * @param name for the log
 * @param id tells whose a session is. The replicated state keeps it, so it is the same on all members and in all releases. 0: nobody's
 */
public record Caller(String name, Role role, long id) {

    /** Where nobody has to show a token. */
    static final Caller ANYBODY = new Caller("somebody without a token", Role.ADMIN, 0);

    private static final int BY_NAME = 200;
    private static final int BY_TOKEN = 201;

    /** Tokens with the same name are one caller, so a token can be replaced while its sessions live. */
    public Caller(String name, Role role) {
        this(name, role, id(BY_NAME, ByteString.copyFromUtf8(name)));
    }

    /** A token without a name stays the same caller when its line moves. */
    static Caller unnamed(Role role, int line, byte[] tokenHash) {
        return new Caller(EnumNames.of(role) + " of line " + line, role, id(BY_TOKEN, ByteString.copyFrom(tokenHash)));
    }

    private static long id(int domain, ByteString of) {
        return Digest.of(domain).add(of).value() | 1; // never 0
    }
}
