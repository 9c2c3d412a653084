package io.reactorraft.coordination.internal.table;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.commit.Committer;
import io.reactorraft.coordination.internal.commit.Quota;
import io.reactorraft.coordination.internal.commit.Turns;
import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.state.RowUpdate;
import io.reactorraft.coordination.internal.threads.PacedExecutor;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/** The ways in which the tables of this process read and write. Thread-safe. */
final class TableAccess {

    /** Bound while an event's method is called. Its publisher has the reserve in its context instead. */
    static final ScopedValue<Quota.Reserve> RESERVE = ScopedValue.newInstance();

    private final TableHost host;
    private final Committer.Shared shared;
    private final RowFeeds feeds;
    private final ReaderBudget budget;
    private final Scheduler watchers;
    private final List<Committer> writers = new CopyOnWriteArrayList<>();
    private final Committer writer;
    private final Committer reader;
    private final Committer staleReader;

    TableAccess(TableLog log, Workers workers, Scheduler functions, TableHost host, Quota quota, long maxReaderBytes) {
        this.host = host;
        this.shared = new Committer.Shared(log, workers, functions, new Turns(), quota, new AtomicLong());
        this.budget =
                new ReaderBudget(rows -> Math.min(maxReaderBytes, quota.bytes(rows) / ReaderBudget.SHARE_OF_QUOTA));
        this.feeds = new RowFeeds(log.group(), workers, budget, this::applied);
        this.watchers = Schedulers.fromExecutor(new PacedExecutor(workers.signals()));
        String id = log.group().id();
        this.writer = newWriter("");
        this.reader =
                new Committer(id, withTime(Mono.defer(log::linearizable)), Committer.Freshness.AFTER_CALL, shared);

        this.staleReader = new Committer(id, withAnyTime(feeds.lastKnown()), Committer.Freshness.ANY, shared);
    }

    /** Returns a queue of its own, with its own threads. Its transactions take turns with the others as those of another instance do. */
    Committer newWriter(String suffix) {
        Committer added =
                new Committer(log().group().id() + suffix, local(), Committer.Freshness.AFTER_VERDICT, shared);
        writers.add(added);
        return added;
    }

    private void applied(RowUpdate update) {
        if (shared.turns().applied(update, workers().nanoTime().getAsLong())) {
            workers().signals().schedule(() -> writers.forEach(Committer::turnHasEnded));
        }
    }

    TableLog log() {
        return shared.log();
    }

    Workers workers() {
        return shared.workers();
    }

    Quota quota() {
        return shared.quota();
    }

    TableHost host() {
        return host;
    }

    RowFeeds feeds() {
        return feeds;
    }

    ReaderBudget budget() {
        return budget;
    }

    /** Signals to the watchers of single rows. */
    Scheduler watchers() {
        return watchers;
    }

    long conflicts() {
        return shared.conflicts().get();
    }

    <R> Mono<R> transact(Function<Attempt, ? extends @Nullable R> function) {
        return host.transaction(request(context -> transact(
                writer,
                Objects.requireNonNull(context.getOrDefault(RESERVE, RESERVE.orElse(Quota.Reserve.NONE))),
                function)));
    }

    <R> Mono<R> transact(Committer queue, Quota.Reserve reserve, Function<Attempt, ? extends @Nullable R> function) {
        return queue.<R>submit(function, reserve)
                .onErrorResume(
                        DeclaredTable.Unrecorded.class,
                        first -> first.record().then(transact(queue, reserve, function)));
    }

    <R> Mono<R> read(Consistency consistency, Function<RowSource, ? extends @Nullable R> function) {
        Committer queue = consistency == Consistency.STALE ? staleReader : reader;
        Mono<R> read = queue.submit(attempt -> function.apply(attempt.committed()), Quota.Reserve.NONE);
        Mono<R> request = request(_ -> read);
        // The host holds requests back until the first leader, which a stale read needs only if this replica has no
        // rows.
        return consistency == Consistency.STALE
                ? Mono.fromRunnable(LocalView::requireOutsideFunction)
                        .then(feeds.own().onErrorComplete().hasElement())
                        .flatMap(hasRows -> hasRows ? read : request)
                : request;
    }

    /** A subscriber that goes on for long does not keep the rows in the heap through its subscription. */
    Mono<RowSnapshot> linearizable() {
        return request(_ -> log().linearizable()).onTerminateDetach();
    }

    /** A function must neither make a request nor subscribe to one, which would take effect whatever becomes of the function. */
    private <R> Mono<R> request(Function<ContextView, Mono<R>> request) {
        LocalView.requireOutsideFunction();
        return host.request(Mono.deferContextual(context -> {
            LocalView.requireOutsideFunction();
            return request.apply(context);
        }));
    }

    /** Emits the rows of this replica with the group's time. */
    Mono<RowSource.Committed> local() {
        return withTime(log().local());
    }

    /** Like {@link #local}, but it waits for no group. */
    Mono<RowSource.Committed> localAtOnce() {
        return withAnyTime(log().local());
    }

    /** Before the first leader, and between two groups in a database, this machine's clock stands in for the group's. */
    private Mono<RowSource.Committed> withAnyTime(Mono<RowSnapshot> rows) {
        Mono<Instant> ownTime = Mono.fromSupplier(Instant::now);
        return rows.zipWhen(
                _ -> Mono.firstWithSignal(log().group().time(), ownTime).onErrorResume(_ -> ownTime),
                RowSource.Committed::new);
    }

    private Mono<RowSource.Committed> withTime(Mono<RowSnapshot> rows) {
        return rows.zipWhen(_ -> log().group().time(), RowSource.Committed::new).onTerminateDetach();
    }

    <T> Flux<T> stream(Flux<T> stream) {
        return host.stream(stream.takeUntilOther(log().group().ended()));
    }
}
