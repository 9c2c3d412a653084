package io.reactorraft.simulation.replicas;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which voters are down or cut off from all others, and which of them the operator has named in a {@code skip}. A voter that is away may
 * have acknowledged the entry, so no skip may be taken without naming it.
 */
final class Absences {

    /** A transport needs some time to notice that a peer is gone. */
    private static final long NOTICED_NANOS = Group.nanos(2_500);

    private final Group group;
    private final SortedMap<String, Long> awaySince = new TreeMap<>();
    private final Map<Long, Long> firstAsked = new HashMap<>(); // by index
    private final Map<Long, Set<String>> named = new HashMap<>(); // by index

    Absences(Group group) {
        this.group = group;
    }

    void leaves(Replica replica) {
        awaySince.put(replica.id(), group.world().now());
    }

    void returns(Replica replica) {
        awaySince.remove(replica.id());
    }

    Set<String> away() {
        return new TreeSet<>(awaySince.keySet());
    }

    /** The operator asks to skip this index, and names these voters. */
    void asked(long index, Set<String> voters) {
        firstAsked.putIfAbsent(index, group.world().now());
        named.computeIfAbsent(index, none -> new TreeSet<>()).addAll(voters);
    }

    /** The group has committed a skip of this index. */
    void skipped(long index) {
        Long asked = firstAsked.get(index);
        if (asked == null) {
            group.world().violation("index " + index + " is skipped, and nobody has asked for that");
            return;
        }
        awaySince.forEach((id, since) -> {
            if (named.getOrDefault(index, Set.of()).contains(id)) {
                group.count(Reached.SKIP_WITH_A_NAMED_VOTER);
            } else if (since + NOTICED_NANOS < asked) {
                group.world().violation("index " + index + " is skipped while " + id + " is away, and was not named");
            }
        });
    }
}
