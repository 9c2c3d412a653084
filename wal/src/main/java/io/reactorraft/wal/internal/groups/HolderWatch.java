package io.reactorraft.wal.internal.groups;

import io.reactorraft.spi.LogStore.Holder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;

/**
 * Tracks which groups have a running node, and finds the groups that prevent the log from shrinking. A group may start late or be
 * restarted, so it is reported only after a timeout.
 *
 * <p>Thread-safe. Every node calls this at every tick, so the result is cached, and the first caller in each second refreshes it.
 */
public final class HolderWatch {
    private static final Logger log = LoggerFactory.getLogger(HolderWatch.class);

    /** How long a group may prevent the log from shrinking before it is reported. */
    public static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The shorter timeout for a group without a node, if the log has grown by {@link #GROWN_SEGMENTS} in the meantime. */
    public static final Duration TIMEOUT_WHILE_GROWING = Duration.ofSeconds(10);

    public static final int GROWN_SEGMENTS = 4;

    private static final long POLL_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final long segmentBytes;
    private final LongSupplier nanoTime;
    private final Map<String, Integer> nodes = new ConcurrentHashMap<>();
    private final Map<String, Integer> excused = new ConcurrentHashMap<>();
    private final AtomicBoolean isPolling = new AtomicBoolean();
    private Map<String, Since> suspects = Map.of(); // guarded by isPolling
    private volatile long nextPollNanos;
    private volatile List<Holder> holders = List.of();

    /** When a group was first seen without a node or over the log's disk limit, and how many bytes it retained at that time. */
    private record Since(long nanos, long keptBytes, boolean hasNode) {}

    public HolderWatch(long segmentBytes, LongSupplier nanoTime) {
        this.segmentBytes = segmentBytes;
        this.nanoTime = nanoTime;
        this.nextPollNanos = nanoTime.getAsLong();
    }

    /** Records that the group has a running node, until the result is disposed of. */
    public Disposable attach(String groupId) {
        return count(nodes, groupId);
    }

    /** Records that the group retains entries for a lagging member, so that it is not reported until the result is disposed of. */
    public Disposable excuse(String groupId) {
        return count(excused, groupId);
    }

    private static Disposable count(Map<String, Integer> counts, String groupId) {
        counts.merge(groupId, 1, Integer::sum);
        AtomicBoolean isCounted = new AtomicBoolean(true);
        return () -> {
            if (isCounted.getAndSet(false)) {
                counts.computeIfPresent(groupId, (id, count) -> count == 1 ? null : count - 1);
            }
        };
    }

    public boolean isExcused(String groupId) {
        return excused.containsKey(groupId);
    }

    public boolean hasNode(String groupId) {
        return nodes.containsKey(groupId);
    }

    /** Returns the groups that have prevented the log from shrinking for too long. The result is refreshed at most once a second. */
    public List<Holder> holders(List<GroupLog> groups) {
        long now = nanoTime.getAsLong();
        if (now - nextPollNanos >= 0 && isPolling.compareAndSet(false, true)) {
            try {
                nextPollNanos = now + POLL_INTERVAL_NANOS;
                poll(groups, now);
            } finally {
                isPolling.set(false);
            }
        }
        return holders;
    }

    private void poll(List<GroupLog> groups, long now) {
        Map<String, Since> still = new HashMap<>();
        List<Holder> found = new ArrayList<>();
        for (GroupLog group : groups) {
            Holding holding = group.holding();
            boolean hasNode = hasNode(group.groupId());
            if (hasNode && (!holding.exceedsBudget() || isExcused(group.groupId()))) {
                continue;
            }
            Since since = suspects.get(group.groupId());
            if (since == null || since.hasNode != hasNode) {
                since = new Since(now, holding.keptBytes(), hasNode);
            }
            still.put(group.groupId(), since);
            if (isToBeNamed(since, holding.keptBytes(), now)) {
                found.add(new Holder(group.groupId(), holding.keptBytes(), hasNode));
            }
        }
        suspects = still;
        found.sort(Comparator.comparingLong(Holder::bytes).reversed());
        if (holders.isEmpty() && !found.isEmpty()) {
            log.warn(
                    "the log cannot shrink: group {} {}, and holds {} MiB. The alarm LOG_HELD says what to do",
                    found.get(0).groupId(),
                    found.get(0).hasNode() ? "takes no snapshot" : "has no node",
                    found.get(0).bytes() >> 20);
        }
        holders = List.copyOf(found);
    }

    private boolean isToBeNamed(Since since, long keptBytes, long now) {
        boolean grows = !since.hasNode && keptBytes - since.keptBytes >= GROWN_SEGMENTS * segmentBytes;
        Duration patience = grows ? TIMEOUT_WHILE_GROWING : TIMEOUT;
        return keptBytes >= segmentBytes && now - since.nanos >= patience.toNanos();
    }
}
