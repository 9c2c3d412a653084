package io.reactorraft.coordination.internal.table;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.TableChange;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/** The live streams of one range. Rows are decoded for each subscriber when it asks for them, and not on the apply thread. */
final class LiveRows<K, V> {

    /** Several elections fit into this time. */
    static final Duration MAX_WITHOUT_LEADER = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final LocalRows<K, V> range;
    private final TableAccess access;

    LiveRows(LocalRows<K, V> range) {
        this.range = range;
        this.access = range.access();
    }

    /** For the range of one key, which is also its topic. */
    Flux<Optional<V>> row() {
        return patiently(range.table().recorded().flatMapMany(schema -> {
                    byte[] key = range.span(schema).from();
                    return access.feeds()
                            .follow(range.span(schema), null)
                            .map(news -> Optional.ofNullable(
                                            news instanceof RowFeeds.Changed changed
                                                    ? changed.changes()
                                                            .list()
                                                            .getLast()
                                                            .value()
                                                    : news.rows().tree().get(key))
                                    .map(Versioned::value));
                }))
                .onBackpressureLatest()
                .publishOn(access.watchers(), 1)
                .distinctUntilChanged()
                .map(stored -> {
                    RowSnapshot rows = access.feeds().latest();
                    TableSchema<K, V> schema = range.table().in(rows);
                    schema.type().requireFit(rows);
                    return stored.map(
                            value -> schema.decodeRow(rows, range.span(schema).from(), value));
                });
    }

    Flux<TableChange<K, V>> changes() {
        return patiently(untilReset(null));
    }

    Flux<TableChange<K, V>> changesForRemoteReader(@Nullable String lastId) {
        Scheduler signals = access.workers().signals();
        Flux<Long> cutOff = access.log()
                .hasLeader()
                .switchMap(hasLeader -> hasLeader ? Mono.empty() : Mono.delay(MAX_WITHOUT_LEADER, signals))
                .handle((late, sink) -> sink.error(new RaftException.NotLeader(
                        "this instance has had no leader for " + MAX_WITHOUT_LEADER.toSeconds() + " s", null)));
        return untilReset(lastId)
                .concatWith(onDemand(untilReset(null)).repeat())
                .takeUntilOther(cutOff);
    }

    private <T> Flux<T> patiently(Flux<T> untilReset) {
        Flux<T> retried = untilReset.retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY)
                .filter(error -> !(error instanceof ShapeException))
                .scheduler(access.workers().owner()));
        return retried.concatWith(onDemand(retried).repeat());
    }

    /** So a frozen subscriber that the budget has dropped costs nothing until it asks again. */
    private static <T> Flux<T> onDemand(Flux<T> stream) {
        return Mono.just(true).hide().<T>handle((_, _) -> {}).concatWith(stream);
    }

    /** Completes when the subscriber needs a reset, because it was dropped or the state was replaced. */
    private Flux<TableChange<K, V>> untilReset(@Nullable String lastId) {
        return range.table().recorded().flatMapMany(schema -> {
            Span span = range.span(schema);
            RangeChanges<K, V> elements = new RangeChanges<>(schema, span, access.feeds()::latest);
            return Flux.using(
                    () -> new RowReader<TableChange<K, V>>(access.budget()),
                    reader -> access.feeds()
                            .follow(span, elements.parseId(lastId))
                            .filter(news -> elements.addTo(reader, news))
                            .map(_ -> true)
                            .takeUntilOther(reader.disposal())
                            .onBackpressureLatest()
                            .publishOn(access.workers().signals(), 1)
                            .concatMap(_ -> reader.drain(elements::of)),
                    RowReader::dispose);
        });
    }
}
