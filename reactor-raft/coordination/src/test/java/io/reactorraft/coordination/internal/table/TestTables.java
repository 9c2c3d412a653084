package io.reactorraft.coordination.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.threads.CancelThreads;
import io.reactorraft.coordination.internal.threads.FunctionThreads;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.testkit.TestRaft;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** The tables of instances that share the node of a {@link TestRaft}. Each instance has its own queue, so they conflict as real ones do. */
final class TestTables implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(30);

    private final AtomicLong skippedNanos = new AtomicLong();

    final TestRaft raft;
    final RaftNode<Void, Void> node;
    final Coordination coordination;
    final Tables tables;
    final Table<Integer, Long> numbers;

    TestTables() {
        this(Rules.LATEST_VERSION);
    }

    TestTables(int latestRules) {
        raft = new TestRaft().part("coordination", () -> new CoordinationState(latestRules));
        node = raft.node();
        coordination = Coordination.of(node);
        tables = instance(TableSettings.DEFAULTS);
        numbers = numbersOf(tables);
        node.start().then(node.ready()).block(PATIENCE);
    }

    static Table<Integer, Long> numbersOf(Tables tables) {
        return tables.table("numbers", Integer.class, Long.class);
    }

    Tables instance(TableSettings settings) {
        return instance(settings, Schedulers.parallel());
    }

    Tables instance(TableSettings settings, Scheduler signals) {
        return instance(settings, signals, FunctionThreads.start("n1"));
    }

    /** For tests whose functions block on purpose, which BlockHound would report on the real threads. */
    Tables instanceThatMayBlock() {
        return instance(
                TableSettings.DEFAULTS,
                Schedulers.parallel(),
                CancelThreads.start("blocking", CancelThreads.MAX_THREADS));
    }

    Tables instance(TableSettings settings, Scheduler signals, Scheduler functions) {
        Workers real = Workers.start("n1");
        Workers workers =
                new Workers(real.owner(), signals, real.cancels(), () -> System.nanoTime() + skippedNanos.get());
        return new LocalTables(
                        new PartGroup(node).tableLog(workers),
                        workers,
                        functions,
                        coordination::leadership,
                        settings,
                        TableHost.NONE,
                        Long.MAX_VALUE)
                .start();
    }

    /** Moves the clock of deadlines. */
    void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }

    /** Returns the rows of this moment, without keeping them. */
    WeakReference<SortedTree> currentRows() {
        return await(new PartGroup(node)
                .read(
                        Consistency.LINEARIZABLE,
                        state -> new WeakReference<>(state.rows().snapshot().tree())));
    }

    static void awaitCollection(WeakReference<?> unused) {
        await(Flux.interval(Duration.ZERO, Duration.ofMillis(200), Schedulers.boundedElastic())
                .onBackpressureDrop()
                .doOnNext(_ -> System.gc())
                .filter(_ -> unused.refersTo(null))
                .next());
    }

    TablesStatus status() {
        return await(tables.admin().status());
    }

    TablesStatus awaitStatus(Predicate<TablesStatus> condition) {
        return await(Flux.interval(Duration.ZERO, Duration.ofMillis(10))
                .onBackpressureDrop()
                .concatMap(poll -> tables.admin().status())
                .filter(condition)
                .next());
    }

    static <T> T await(Mono<T> request) {
        return request.blockOptional(PATIENCE).orElseThrow();
    }

    static void complete(Mono<?> request) {
        request.block(PATIENCE);
    }

    static void refused(Mono<?> request, Class<? extends Throwable> type, String message) {
        StepVerifier.create(request)
                .expectErrorSatisfies(
                        error -> assertThat(error).isInstanceOf(type).hasMessageContaining(message))
                .verify(PATIENCE);
    }

    @Override
    public void close() {
        raft.close();
    }
}
