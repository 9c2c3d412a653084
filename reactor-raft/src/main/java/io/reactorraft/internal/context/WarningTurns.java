package io.reactorraft.internal.context;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets one group of a process warn of what all its groups suffer alike, such as a peer that has not started. The other groups have their
 * alarms, and get the turn if their trouble outlasts that of the first. Thread-safe.
 */
public final class WarningTurns {

    /** A group keeps the turn for so long after its latest warning. */
    static final Duration TURN = Duration.ofMinutes(1);

    /** Members that one process runs side by side, as tests do. Beyond that the oldest is forgotten, which costs a warning. */
    static final int MAX_MEMBERS = 64;

    private final Map<String, Turn> turns = new LinkedHashMap<>();

    private record Turn(String groupId, long sinceNanos) {}

    /** Whether this node's group may warn now. */
    public synchronized boolean take(NodeSettings node, long nowNanos) {
        String member = node.clusterId() + '/' + node.id();
        Turn turn = turns.get(member);
        boolean mayWarn = turn == null
                || turn.groupId().equals(node.groupId())
                || Math.abs(nowNanos - turn.sinceNanos()) >= TURN.toNanos();
        if (mayWarn) {
            turns.put(member, new Turn(node.groupId(), nowNanos));
        }
        if (turns.size() > MAX_MEMBERS) {
            turns.remove(turns.keySet().iterator().next());
        }
        return mayWarn;
    }
}
