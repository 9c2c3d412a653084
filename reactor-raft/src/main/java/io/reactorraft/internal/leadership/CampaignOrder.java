package io.reactorraft.internal.leadership;

import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The order in which survivors campaign once their leader's process is gone. The highest priority comes first. Among equals a lot
 * decides, which differs from group to group, so that the leaders of many groups do not gather in one process.
 *
 * <p>All survivors must find the same order, so it rests only on what does not change while a member runs. An unfit member keeps its
 * turn, and lets it pass. Pure.
 */
final class CampaignOrder {
    private CampaignOrder() {}

    /**
     * The survivors, in the order of their turns.
     *
     * @param own the priority of this node, by its id
     */
    static List<String> of(String groupId, Map<String, Integer> own, List<String> survivors, List<PeerStatus> told) {
        Map<String, Integer> priorities = new HashMap<>(own);
        for (PeerStatus peer : told) {
            Standing standing = peer.standing();
            if (standing != null) {
                priorities.put(peer.peerId(), standing.getLeaderPriority());
            }
        }
        return survivors.stream()
                .sorted(Comparator.<String, Integer>comparing(id -> priorities.getOrDefault(id, 0))
                        .reversed()
                        .thenComparingLong(id -> lot(groupId, id))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** The same on every JVM and in every release. Names that differ in one digit get unrelated lots. */
    static long lot(String groupId, String id) {
        long mixed = ((long) groupId.hashCode() << 32) + id.hashCode();
        for (int round = 0; round < 3; round++) {
            mixed = (mixed ^ (mixed >>> 29)) * 0x9E3779B97F4A7C15L;
        }
        return mixed;
    }
}
