package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.table.TableChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The live streams of one range. Rows are decoded for each subscriber when it asks for them, and not on the apply thread. */
final class LiveRows<K, V> {

    /** Several elections fit into this time. */
    static final Duration MAX_WITHOUT_LEADER = Duration.ofSeconds(10);

    /** A reader that stops in the middle of a listing keeps an old version of all rows in the heap. */
    static final Duration MAX_STALL = Duration.ofMinutes(1);

    /** A reader that leaves during a reset has dropped its rows, so its earlier id must not be resumed. */
    private static final String NO_RESUMPTION = "reset";

    private final TableSchema<K, V> schema;
    private final Span span;
    private final TableAccess access;

    LiveRows(TableSchema<K, V> schema, Span span, TableAccess access) {
        this.schema = schema;
        this.span = span;
        this.access = access;
    }

    /** For the span of one key, which is also its topic. */
    Flux<Optional<V>> row() {
        return patiently()
                .map(news -> Optional.ofNullable(
                                news instanceof RowFeeds.Changed changed
                                        ? changed.changes().getLast().value()
                                        : news.rows().tree().get(span.from()))
                        .map(Versioned::value))
                .onBackpressureLatest()
                .publishOn(access.watchers(), 1)
                .distinctUntilChanged()
                .map(stored -> {
                    RowSnapshot rows = access.feeds().latest();
                    schema.type().requireFit(rows);
                    return stored.map(value -> schema.type().decode(rows, value));
                });
    }

    Flux<TableChange<K, V>> changes() {
        return changes(patiently(), UnaryOperator.identity());
    }

    Flux<TableChange<K, V>> changesForRemoteReader(@Nullable String lastId) {
        Scheduler signals = access.workers().signals();
        Flux<Long> cutOff = access.log()
                .hasLeader()
                .switchMap(hasLeader -> hasLeader ? Mono.empty() : Mono.delay(MAX_WITHOUT_LEADER, signals))
                .handle((late, sink) -> sink.error(new RaftException.NotLeader(
                        "this instance has had no leader for " + MAX_WITHOUT_LEADER.toSeconds() + " s", null)));
        Mono<TableChange<K, V>> stalled = Mono.error(() -> new RaftException.Overloaded(
                "the reader has taken no row for " + MAX_STALL.toSeconds() + " s", Duration.ZERO));
        return changes(
                        access.feeds().follow(span, StreamId.parse(lastId)),
                        listing -> listing.timeout(MAX_STALL, stalled, signals))
                .takeUntilOther(cutOff);
    }

    private Flux<RowFeeds.News> patiently() {
        return access.feeds().follow(span, null).retryWhen(access.workers().retry());
    }

    private Flux<TableChange<K, V>> changes(Flux<RowFeeds.News> news, UnaryOperator<Flux<TableChange<K, V>>> guard) {
        return Flux.defer(() -> {
            RowBacklog backlog = new RowBacklog(span);
            return news.filter(backlog::add)
                    .map(added -> true)
                    .onBackpressureLatest()
                    .publishOn(access.workers().signals(), 1)
                    .concatMap(added -> {
                        RowBacklog.Taken taken = backlog.take();
                        schema.type().requireFit(access.feeds().latest());
                        Flux<TableChange<K, V>> changes = changes(taken.changes(), taken.id());
                        return taken.start() == null
                                ? changes
                                : guard.apply(listing(taken.start())).concatWith(changes);
                    });
        });
    }

    private Flux<TableChange<K, V>> listing(RowFeeds.News start) {
        RowSnapshot rows = start.rows();
        Stream<StoreView.Entry> present = span.in(rows.tree()).ascending();
        Stream<TableChange<K, V>> first =
                Stream.of(new TableChange<>(TableChange.Kind.RESET, null, null, NO_RESUMPTION));
        if (start instanceof RowFeeds.Resumed resumed) {
            present = present.filter(entry -> entry.value().revision() > resumed.revision());
            first = resumed.removed().stream()
                    .distinct()
                    .filter(key -> span.has(key.toByteArray()) && rows.tree().get(key.toByteArray()) == null)
                    .map(key -> change(rows, key, null, null));
        }
        return Flux.concat(
                Flux.fromStream(first),
                Flux.fromStream(present).map(entry -> change(rows, entry.key(), entry.value(), null)),
                Mono.just(new TableChange<>(
                        TableChange.Kind.SYNCED, null, null, StreamId.of(rows).toString())));
    }

    private Flux<TableChange<K, V>> changes(List<Change> changes, StreamId id) {
        return Flux.range(0, changes.size())
                .map(i -> change(
                        access.feeds().latest(),
                        changes.get(i).key(),
                        changes.get(i).value(),
                        i == changes.size() - 1 ? id.toString() : null));
    }

    private TableChange<K, V> change(RowSnapshot rows, ByteString key, @Nullable Versioned value, @Nullable String id) {
        return value == null
                ? new TableChange<>(TableChange.Kind.REMOVE, schema.decodeKey(key), null, id)
                : new TableChange<>(
                        TableChange.Kind.PUT,
                        schema.decodeKey(key),
                        schema.type().decode(rows, value.value()),
                        id);
    }
}
