package io.reactorraft;

import io.reactorraft.spi.HostPort;
import io.reactorraft.spi.SettingRefusedException;
import java.util.Map;

/**
 * A member of the group.
 *
 * @param address where its peers reach it, {@code host:port}
 * @param learner whether it gets the log without having a vote
 * @param tags what all members should know of it, for instance an HTTP URL under {@code http}
 */
public record Member(String id, String address, boolean learner, Map<String, String> tags) {

    public Member {
        checkId(id);
        try {
            HostPort.split(address); // the members of a log are made here too, so the builder and Membership check more
        } catch (IllegalArgumentException malformed) {
            throw new SettingRefusedException(
                    "address",
                    "the address of member '" + id + "' must be host:port, got '" + address + "': "
                            + HostPort.objectionTo(address));
        }
        tags = Map.copyOf(tags);
    }

    private static void checkId(String id) {
        if (id.isBlank() || id.length() > 64) {
            throw new SettingRefusedException("id", "a member's id has 1 to 64 characters, got '" + id + "'");
        }
    }

    /** A member with a vote. */
    public static Member voter(String id, String address) {
        return new Member(id, address, false, Map.of());
    }

    /** A member without a vote. */
    public static Member learner(String id, String address) {
        return new Member(id, address, true, Map.of());
    }

    /** Reads {@code id=host:port}. */
    static Member parse(String text) {
        int equals = text.indexOf('=');
        if (equals < 1) {
            throw new IllegalArgumentException("a member is written id=host:port, got '" + text + "'");
        }
        return voter(text.substring(0, equals), text.substring(equals + 1));
    }
}
