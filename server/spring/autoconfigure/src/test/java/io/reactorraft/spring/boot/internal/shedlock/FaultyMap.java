package io.reactorraft.spring.boot.internal.shedlock;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.MapChange;
import io.reactorraft.coordination.OnDelete;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.Transaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A shared map on the caller's thread, whose writes fail as those of a group do. */
final class FaultyMap<V> implements SharedMap<V> {
    /** What becomes of a write. */
    enum Fault {
        /** Not appended. */
        REFUSED,
        /** Applied, and the outcome is unknown. */
        ANSWER_LOST,
        /** Appended, and applied just before the next write. No answer comes. */
        STUCK_IN_LOG,
        /** Applied at {@link #deliver}, whatever was written since. The outcome is unknown. */
        STUCK_IN_NETWORK
    }

    private final Map<String, Entry<V>> entries = new TreeMap<>();
    private final Queue<Fault> faults = new ArrayDeque<>();
    private final Queue<Runnable> log = new ArrayDeque<>();
    private final Queue<Runnable> network = new ArrayDeque<>();
    private int capacity = Integer.MAX_VALUE;
    private boolean leaderless;
    private long revisions;

    void failNextWrite(Fault fault) {
        faults.add(fault);
    }

    void setLeaderless(boolean leaderless) {
        this.leaderless = leaderless;
    }

    void setCapacity(int entries) {
        capacity = entries;
    }

    /** Applies all writes that are stuck. */
    void deliver() {
        runAll(log);
        runAll(network);
    }

    Map<String, Entry<V>> entries() {
        return Map.copyOf(entries);
    }

    private static void runAll(Queue<Runnable> writes) {
        while (!writes.isEmpty()) {
            writes.remove().run();
        }
    }

    @Override
    public Mono<Entry<V>> get(String key) {
        return Mono.fromSupplier(() -> entries.get(key));
    }

    @Override
    public Mono<Long> put(String key, V value) {
        return update(key, before -> value).map(Entry::revision);
    }

    @Override
    public Flux<Map<String, Entry<V>>> watch() {
        return Mono.fromSupplier(this::entries).concatWith(Mono.never());
    }

    @Override
    public Mono<Entry<V>> update(String key, Function<? super @Nullable V, ? extends @Nullable V> change) {
        return Mono.defer(() -> {
            if (leaderless) {
                return Mono.error(new RaftException.NotLeader("no leader is known", null));
            }
            Entry<V> before = entries.get(key);
            V value = before == null ? null : before.value();
            V next = change.apply(value);
            if (Objects.equals(value, next)) {
                return Mono.justOrEmpty(before);
            }
            Fault fault = faults.poll();
            if (fault != null) {
                return fail(fault, () -> apply(key, before, next));
            }
            runAll(log);
            if (next != null && !entries.containsKey(key) && entries.size() >= capacity) {
                return Mono.error(new RaftException.Rejected("the shared map is full"));
            }
            return apply(key, before, next) ? get(key) : update(key, change);
        });
    }

    private Mono<Entry<V>> fail(Fault fault, Runnable write) {
        switch (fault) {
            case REFUSED -> {
                return Mono.error(new RaftException.Overloaded("leadership is handed over", Duration.ZERO));
            }
            case STUCK_IN_LOG -> {
                log.add(write);
                return Mono.never();
            }
            case ANSWER_LOST -> write.run();
            case STUCK_IN_NETWORK -> network.add(write);
        }
        return Mono.error(new RaftException.OutcomeUnknown("the leader has changed"));
    }

    private boolean apply(String key, @Nullable Entry<V> expected, @Nullable V next) {
        boolean unchanged = Objects.equals(entries.get(key), expected);
        if (unchanged) {
            entries.compute(key, (same, old) -> next == null ? null : new Entry<>(next, ++revisions));
        }
        return unchanged;
    }

    @Override
    public Transaction<V> transaction() {
        throw new UnsupportedOperationException("not used by these tests");
    }

    @Override
    public Flux<Long> register(String key, V value) {
        throw new UnsupportedOperationException("not used by these tests");
    }

    @Override
    public Flux<Long> register(String key, V value, OnDelete onDelete) {
        throw new UnsupportedOperationException("not used by these tests");
    }

    @Override
    public Flux<MapChange<V>> changes() {
        throw new UnsupportedOperationException("not used by these tests");
    }
}
