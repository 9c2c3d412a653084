package io.reactorraft;

import io.reactorraft.spi.SettingRefusedException;
import io.reactorraft.spi.internal.HostPort;
import java.util.Map;

/**
 * A member of the group.
 *
 * @param address the {@code host:port} at which other members reach this member
 * @param learner whether the member replicates the log without voting
 * @param tags metadata that all members can read, for example an HTTP URL under the key {@code http}
 */
public record Member(String id, String address, boolean learner, Map<String, String> tags) {

    public Member {
        checkId(id);
        try {
            HostPort.split(address); // only a minimal check, because addresses in existing logs must stay valid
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

    /** Creates a voting member. */
    public static Member voter(String id, String address) {
        return new Member(id, address, false, Map.of());
    }

    /** Creates a non-voting member. */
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
