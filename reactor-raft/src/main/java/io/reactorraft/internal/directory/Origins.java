package io.reactorraft.internal.directory;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.replicated.Roster;
import java.util.Comparator;

/**
 * Reads how a self-managed group began. The origin takes the place of the first data directory in the roster, so every member knows it,
 * and every handshake compares it.
 */
public final class Origins {

    /** Orders groups from the oldest to the youngest. */
    public static final Comparator<GroupOrigin> BY_YOUTH =
            Comparator.comparingLong(GroupOrigin::getFirstTerm).thenComparing(GroupOrigin::getFounder);

    /** The time that the other instances get to join a new group, before its leader goes on to versions that they may not know. */
    static final long GATHERING_MILLIS = 30_000;

    private Origins() {}

    /** The origin of a self-managed group; the default instance while the roster is empty. */
    public static GroupOrigin of(Roster roster) {
        try {
            return GroupOrigin.parseFrom(roster.founding());
        } catch (InvalidProtocolBufferException notAnOrigin) {
            throw new IllegalStateException(
                    "this instance has joined a group with fixed members: give the two different cluster ids",
                    notAnOrigin);
        }
    }

    /** Whether instances with other programs are still expected to join this self-managed group. */
    public static boolean awaitsOtherPrograms(Roster roster, long nowMillis) {
        GroupOrigin origin = of(roster);
        return origin.getMixedPrograms() && nowMillis - origin.getTimeMillis() < GATHERING_MILLIS;
    }
}
