package io.reactorraft.benchmarks;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.serving.ClientSessions.Answer;
import io.reactorraft.coordination.internal.serving.ServedState;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A group of one member in memory, and the operations whose cost must not depend on what others keep in it. No disk and no network hide
 * that cost. Each operation answers the nanoseconds that it took on average. For one thread that may block.
 */
final class CoordinationGroup implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration SESSION_TIME = Duration.ofMinutes(10);

    /** So often an operation is made in one turn. */
    private static final int TIMES = 50;

    private static final int OWN_LOCKS = 3;
    private static final int OWN_KEYS = 20;
    private static final String KEY = "key 0";

    private final RaftNode<Void, Void> node;
    private final ClientSessions sessions;
    private final Coordination coordination;
    private final SharedMap<Long> own;

    CoordinationGroup() {
        ServedState state = new ServedState();
        node = RaftNode.builder("n1")
                .members("n1=memory:1")
                .dataDir(Path.of("memory"))
                .transport(new InMemoryNetwork(Schedulers.parallel(), 1).transport())
                .logStore(new InMemoryLogStore())
                .snapshotStore(new InMemorySnapshotStore())
                .part("coordination", state.machine())
                .build();
        sessions = state.clientSessions(node);
        coordination = Coordination.of(node);
        own = coordination.map("own", Codec.int64());
    }

    void start() {
        node.start().then(node.ready()).block(PATIENCE);
        await(Flux.range(0, OWN_KEYS)
                .concatMap(key -> own.put("key " + key, 0L))
                .count());
    }

    /** Another session takes so many locks. */
    void addForeignLocks(int count) {
        long holder = await(sessions.open("foreign", SESSION_TIME)).number();
        await(Flux.range(1, count).flatMap(number -> take(holder, number)).count());
    }

    /** Puts small entries into another map until the maps are full, or it has so many. Answers how many it has. */
    long fillForeignMap(int most) {
        SharedMap<Long> foreign = coordination.map("foreign", Codec.int64());
        return await(Flux.range(0, most)
                .flatMapSequential(key -> foreign.put("key " + key, 0L)
                        .thenReturn(true)
                        .onErrorReturn(RaftException.Rejected.class, false))
                .takeWhile(Boolean::booleanValue)
                .count());
    }

    /** Ends sessions that have a few locks each. */
    double endSessions() {
        List<Long> opened = await(Flux.range(0, TIMES)
                .flatMap(each -> sessions.open("job", SESSION_TIME))
                .map(Answer::number)
                .flatMap(session -> Flux.range(1, OWN_LOCKS)
                        .flatMap(number -> take(session, number))
                        .then(Mono.just(session)))
                .collectList());
        return timed(Flux.fromIterable(opened).concatMap(sessions::end).doOnNext(CoordinationGroup::requireDone));
    }

    double updateKey() {
        return timed(Flux.range(0, TIMES).concatMap(each -> increment()));
    }

    /** From a change of the map until its watcher has seen the change. */
    double watchChanges() {
        return timed(own.watch().take(TIMES).concatMap(seen -> own.put(KEY, value(seen) + 1)));
    }

    /** Until a new watcher has the map. */
    double beginWatches() {
        return timed(Flux.range(0, TIMES).concatMap(each -> own.watch().next()));
    }

    private Mono<Entry<Long>> increment() {
        return own.update(KEY, value -> value == null ? 1 : value + 1);
    }

    private static long value(Map<String, Entry<Long>> map) {
        return Objects.requireNonNull(map.get(KEY)).value();
    }

    private Mono<Answer> take(long session, int number) {
        ClientSessions.Request request = new ClientSessions.Request(
                ClientSessions.Kind.LOCK, UUID.randomUUID().toString(), session, number);
        return sessions.take(request, Duration.ZERO).doOnNext(CoordinationGroup::requireDone);
    }

    private static void requireDone(Answer answer) {
        if (answer.outcome() != ClientSessions.Outcome.DONE) {
            throw new BenchmarkException("the group has answered " + answer.outcome());
        }
    }

    private static double timed(Flux<?> operations) {
        long begun = System.nanoTime();
        long done = await(operations.count());
        long nanos = System.nanoTime() - begun;
        if (done != TIMES) {
            throw new BenchmarkException(done + " of " + TIMES + " operations were answered");
        }
        return (double) nanos / TIMES;
    }

    private static <T> T await(Mono<T> answer) {
        return Objects.requireNonNull(answer.block(PATIENCE));
    }

    @Override
    public void close() {
        node.stop().block(PATIENCE);
    }
}
