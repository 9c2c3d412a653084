package io.reactorraft.coordination.internal.table;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.TablesAdmin;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.coordination.table.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The implementation of {@link Tables} for one process. */
public final class LocalTables implements Tables {

    private static final Logger LOG = LoggerFactory.getLogger(LocalTables.class);

    private final TableAccess access;
    private final Codecs codecs;
    private final Once once;
    private final Timers timers;
    private final Outbox outbox;
    private final TablesAdmin admin;
    private final Map<String, LocalTable<?, ?>> tables = new ConcurrentSkipListMap<>();

    /** @param functions gives each task a thread at once, on which nothing else runs */
    public LocalTables(
            TableLog log,
            Workers workers,
            Scheduler functions,
            Function<String, Election> leaderships,
            TableSettings settings,
            TableHost host) {
        this.access = new TableAccess(
                log, workers, functions, host, (settings.quotaBytes() < 0 ? 64L << 20 : settings.quotaBytes()));
        this.codecs = new Codecs(settings.codecs());
        this.once = new Once(codecs, settings.idempotencyWindow());
        Duties duties = new Duties(access, leaderships);
        this.timers = new Timers(access, duties, codecs);
        this.outbox = new Outbox(access, duties, codecs);
        this.admin = new LocalAdmin(
                access,
                name -> Optional.ofNullable(tables.get(name))
                        .map(LocalRows::schema)
                        .orElse(null),
                (settings.quotaBytes() < 0 ? 64L << 20 : settings.quotaBytes()));
    }

    /** Does nothing until the node runs, and ends with the node. */
    public LocalTables start() {
        Group group = access.log().group();
        group.ready()
                .then(access.feeds().attach())
                .retryWhen(access.workers().retry()) // the replica may have halted
                .then(access.log().keepExpiring(access.feeds()::firstDeadlineMillis))
                .takeUntilOther(group.ended())
                .subscribe(
                        nothing -> {}, error -> LOG.error("{} no longer deletes idempotency keys", group.id(), error));
        return this;
    }

    /** Whether the application has declared no table and no method. */
    public boolean isUnused() {
        return types().findAny().isEmpty();
    }

    private Stream<RowType<?>> types() {
        return Stream.<Stream<? extends RowType<?>>>of(
                        tables.values().stream().map(table -> table.schema().type()), timers.types(), outbox.types())
                .flatMap(Function.identity());
    }

    @Override
    @SuppressWarnings("unchecked") // the classes are compared
    public <K, V> Table<K, V> table(String name, Class<K> keyType, Class<V> rowType) {
        LocalTable<?, ?> table = tables.computeIfAbsent(
                name, first -> new LocalTable<>(new TableSchema<>(name, keyType, rowType, codecs.of(rowType)), access));
        if (!table.schema().classes().equals(List.of(keyType, rowType))) {
            throw new IllegalArgumentException("the table '" + name + "' is declared with other types: "
                    + table.schema().classes());
        }
        return (Table<K, V>) table;
    }

    @Override
    public <R> Mono<R> transact(Function<? super Tx, ? extends @Nullable R> function) {
        return access.transact(attempt -> run(attempt, function));
    }

    private <R> @Nullable R run(Attempt attempt, Function<? super Tx, ? extends @Nullable R> function) {
        return LocalView.run(new LocalTx(attempt, timers, outbox), function);
    }

    @Override
    public <R> Mono<R> once(
            String caller,
            @Nullable String key,
            Object request,
            Class<R> resultType,
            Function<? super Tx, ? extends @Nullable R> function) {
        return access.transact(
                attempt -> once.run(attempt, caller, key, request, resultType, () -> run(attempt, function)));
    }

    @Override
    public <R> Mono<R> read(Consistency consistency, Function<? super View, ? extends @Nullable R> function) {
        return access.read(rows -> LocalView.run(new LocalView(rows), function));
    }

    @Override
    public void retire(String name) {}

    @Override
    public <T> void onTimer(Class<T> payloadType, BiConsumer<? super T, ? super Tx> method) {
        timers.addMethod(
                payloadType,
                (payload, attempt) -> run(attempt, tx -> {
                    method.accept(payloadType.cast(payload), tx);
                    return null;
                }));
    }

    @Override
    public <T> void onEvent(Class<T> eventType, BiFunction<? super T, String, ? extends Publisher<?>> method) {
        outbox.addMethod(eventType, (event, id) -> method.apply(eventType.cast(event), id));
    }

    /** Compares first, so that an unfit release records none of its shapes. Then each has a transaction, since shapes can be large. */
    @Override
    public Mono<Void> verify() {
        return Mono.defer(() -> isUnused() ? Mono.empty() : access.linearizable())
                .publishOn(access.workers().cancels()) // reading all rows may take seconds
                .doOnNext(rows -> {
                    types().forEach(type -> type.requireFit(rows));
                    tables.values().forEach(table -> table.schema().requireReadable(rows));
                    timers.requireReadable(rows);
                    outbox.requireReadable(rows);
                })
                .thenMany(Flux.fromStream(this::types))
                .flatMap(type -> access.transact(attempt -> {
                    attempt.ignoreQuota();
                    type.record(attempt);
                    return null;
                }))
                .then();
    }

    @Override
    public TablesAdmin admin() {
        return admin;
    }
}
