package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.threads.PacedExecutor;
import io.reactorraft.coordination.internal.threads.Workers;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The ways in which the tables of this process read and write. Thread-safe. */
final class TableAccess {

    private final TableLog log;
    private final Workers workers;
    private final TableHost host;
    private final Committer writer;
    private final Committer reader;
    private final RowFeeds feeds;
    private final Scheduler watchers;

    TableAccess(TableLog log, Workers workers, Scheduler functions, TableHost host, long quotaBytes) {
        this.log = log;
        this.workers = workers;
        this.host = host;
        this.watchers = Schedulers.fromExecutor(new PacedExecutor(workers.signals()));
        this.writer = new Committer(log, workers, functions, quotaBytes, false);
        this.reader = new Committer(log, workers, functions, quotaBytes, true);
        this.feeds = new RowFeeds(log.group(), writer::applied);
    }

    TableLog log() {
        return log;
    }

    Workers workers() {
        return workers;
    }

    TableHost host() {
        return host;
    }

    RowFeeds feeds() {
        return feeds;
    }

    /** Signals to the watchers of single rows. */
    Scheduler watchers() {
        return watchers;
    }

    long conflicts() {
        return writer.conflicts();
    }

    <R> Mono<R> transact(Function<Attempt, ? extends @Nullable R> function) {
        LocalView.requireOutsideFunction();
        return host.transaction(host.request(writer.submit(function)));
    }

    <R> Mono<R> read(Function<RowSource, ? extends @Nullable R> function) {
        LocalView.requireOutsideFunction();
        return host.request(
                reader.submit(attempt -> function.apply(new RowSource.Committed(attempt.snapshot(), attempt.now()))));
    }

    Mono<RowSnapshot> linearizable() {
        LocalView.requireOutsideFunction();
        return host.request(log.linearizable());
    }

    /** Emits the rows of this replica with the group's time. */
    Mono<RowSource.Committed> local() {
        return log.local().zipWhen(rows -> log.group().time(), RowSource.Committed::new);
    }

    <T> Flux<T> stream(Flux<T> stream) {
        return host.stream(stream.takeUntilOther(log.group().ended()));
    }
}
