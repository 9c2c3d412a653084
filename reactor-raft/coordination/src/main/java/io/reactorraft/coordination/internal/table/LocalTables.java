package io.reactorraft.coordination.internal.table;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.commit.Quota;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.internal.state.RowSnapshot;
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
    private final Members members;
    private final StoredNames names = new StoredNames();
    private final UnreadableRows unreadable = new UnreadableRows();
    private final Once once;
    private final Timers timers;
    private final Outbox outbox;
    private final TablesAdmin admin;
    private final Map<String, LocalTable<?, ?>> tables = new ConcurrentSkipListMap<>();

    /**
     * @param functions gives each task a thread at once, on which nothing else runs
     * @param maxReaderBytes lowers the budget of the readers, for a simulation with few rows
     */
    public LocalTables(
            TableLog log,
            Workers workers,
            Scheduler functions,
            Function<String, Election> leaderships,
            TableSettings settings,
            TableHost host,
            long maxReaderBytes) {
        Quota quota = new Quota(settings.quotaBytes(), Runtime.getRuntime().maxMemory(), workers.nanoTime());
        this.access = new TableAccess(log, workers, functions, host, quota, maxReaderBytes);
        this.members = new Members(access);
        this.codecs = new Codecs(settings.codecs());
        this.once = new Once(codecs, settings.idempotencyWindow());
        Duties duties = new Duties(access, leaderships);
        this.timers = new Timers(duties, codecs, names);
        this.outbox = new Outbox(duties, codecs, names);
        this.admin = new LocalAdmin(
                access,
                name -> Optional.ofNullable(tables.get(name))
                        .map(LocalRows::table)
                        .orElse(null),
                unreadable);
    }

    /** Does nothing until the node runs, and ends with the node. */
    public LocalTables start() {
        Group group = access.log().group();
        group.ready()
                .then(access.feeds().attach())
                .retryWhen(access.workers().retry()) // the replica may have halted
                .then(Mono.when(access.log().keepExpiring(access.feeds()::firstDeadlineMillis), members.follow()))
                .takeUntilOther(group.ended())
                .subscribe(
                        nothing -> {}, error -> LOG.error("{} no longer deletes idempotency keys", group.id(), error));
        return this;
    }

    /** Whether the quota has refused a transaction, so that a smaller one may succeed at once. */
    public static boolean isFull(Throwable error) {
        return Quota.isRefusal(error);
    }

    /** Whether the application has declared no table and no method. */
    public boolean isUnused() {
        return tables.isEmpty() && messageTypes().findAny().isEmpty();
    }

    private Stream<RowType<?>> messageTypes() {
        return Stream.concat(timers.types(), outbox.types());
    }

    @Override
    @SuppressWarnings("unchecked") // the classes are compared
    public <K, V> Table<K, V> table(String name, Class<K> keyType, Class<V> rowType) {
        LocalTable<?, ?> table = tables.computeIfAbsent(
                name,
                _ -> new LocalTable<>(
                        new DeclaredTable<>(
                                access,
                                members,
                                uuids -> new TableSchema<>(
                                        name, keyType, uuids, rowType, codecs.of(rowType), names, unreadable)),
                        access));
        List<Class<?>> classes = table.table().usual().classes();
        if (!classes.equals(List.of(keyType, rowType))) {
            throw new IllegalArgumentException("the table '" + name + "' is declared with other types: " + classes);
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
        return access.read(consistency, rows -> LocalView.run(new LocalView(rows), function));
    }

    @Override
    public void retire(String name) {
        names.retire(name);
    }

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
        return Mono.defer(() -> {
            names.markComplete();
            if (isUnused()) {
                return Mono.empty();
            }
            return access.linearizable()
                    .publishOn(access.workers().cancels()) // reading all rows may take seconds
                    .doOnNext(this::requireFit)
                    .thenMany(Flux.fromStream(this::messageTypes))
                    .flatMap(this::record)
                    .then(recordTables(false))
                    .then(Mono.defer(access.feeds()::attach))
                    .then(Mono.defer(members::updateQuota))
                    .then(recordTables(true)); // last, since it may wait for every member
        });
    }

    private Mono<Void> recordTables(boolean withUuids) {
        return Flux.fromIterable(tables.values())
                .map(LocalRows::table)
                .filter(table -> table.hasTwoOrders() == withUuids)
                .flatMap(DeclaredTable::recorded)
                .flatMap(schema -> record(schema.type()))
                .then();
    }

    private Mono<Void> record(RowType<?> type) {
        return access.transact(attempt -> {
            type.record(attempt);
            type.storedName().markChecked(attempt);
            return null;
        });
    }

    private void requireFit(RowSnapshot rows) {
        List<TableSchema<?, ?>> schemas = tables.values().stream()
                .<TableSchema<?, ?>>map(table -> table.table().in(rows))
                .toList();
        Stream.concat(schemas.stream().map(TableSchema::type), messageTypes()).forEach(type -> {
            type.requireFit(rows);
            type.storedName().checkIfUnchecked(rows);
        });
        schemas.forEach(schema -> schema.requireReadable(rows));
        timers.requireReadable(rows);
        outbox.requireReadable(rows);
        timers.dropRetired(rows);
        outbox.dropRetired(rows);
    }

    @Override
    public TablesAdmin admin() {
        return admin;
    }
}
