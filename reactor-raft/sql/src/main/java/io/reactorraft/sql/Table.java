package io.reactorraft.sql;

import io.reactorraft.spi.internal.NonBlockingStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Implements the store's operations as SQL statements on the table {@code reactor_raft}, which has one row for each
 * record. {@link JdbcGroupStore} and {@link R2dbcGroupStore} extend this class, and supply the way to connect.
 *
 * <p>A compare-and-set needs no explicit transaction. It is either an update with the expected version in its
 * condition, or an insert that the primary key lets only one instance win.
 *
 * <p><b>Threads.</b> Any thread may call. {@link KeptConnection} runs the calls one at a time.
 */
abstract class Table implements SqlGroupStore, NonBlockingStore {

    /**
     * How often a statement is retried after the database has rolled it back in favour of a concurrent transaction,
     * which happens at strict isolation levels.
     */
    static final int MAX_RETRIES = 5;

    /** How often {@link #createTable} looks again for a key that another instance may be about to add. */
    static final int MAX_KEY_POLLS = 20;

    private static final Duration KEY_POLL_INTERVAL = Duration.ofMillis(100);

    private static final String KEY = "group_name = ? AND record_name = ?";

    /** A query that returns no row, but fails if the table is missing or the user may not read it. */
    private static final String NO_ROWS =
            "SELECT group_name, record_name, version, content FROM reactor_raft WHERE 1 = 0";

    private final StoreThreads threads = new StoreThreads();
    private final KeptConnection connection;

    /** Null before the first call. */
    private volatile @Nullable Dialect lastDialect;

    Table(Function<StoreThreads, Mono<Link>> connector) {
        connection = new KeptConnection(connector.apply(threads), threads.serial());
    }

    @Override
    public Mono<Versioned> read(String group, String name) {
        return readAll(group, List.of(name)).mapNotNull(found -> found.get(name));
    }

    @Override
    public Mono<Map<String, Versioned>> readAll(String group, List<String> names) {
        return call(link -> {
            Dialect dialect = link.dialect();
            return link.query(
                            dialect.select("record_name, version, content", among(names)),
                            List.of(String.class, dialect.nameType(), Long.class, byte[].class),
                            parametersAmong(dialect, group, names))
                    .map(rows -> byName(dialect, group, requirePrimary(rows)));
        });
    }

    private static Map<String, Versioned> byName(Dialect dialect, String group, List<Link.Row> rows) {
        Map<String, Versioned> found = new HashMap<>();
        for (Link.Row row : rows) {
            row.get(1, Object.class).map(dialect::decode).ifPresent(name -> {
                Versioned value = new Versioned(
                        row.get(2, Long.class).orElseThrow(),
                        ByteBuffer.wrap(row.get(3, byte[].class).orElseThrow()));
                if (found.put(name, value) != null) {
                    throw Diagnosis.severalRows(group, name);
                }
            });
        }
        return found;
    }

    private static String among(List<String> names) {
        return "group_name = ? AND record_name IN (?" + ", ?".repeat(places(names) - 1) + ")";
    }

    /** A power of two, because drivers keep a prepared statement for each text. The last name fills the places that are left. */
    private static int places(List<String> names) {
        return Integer.highestOneBit(2 * names.size() - 1);
    }

    private static Object[] parametersAmong(Dialect dialect, String group, List<String> names) {
        return Stream.concat(
                        Stream.of(group),
                        IntStream.range(0, places(names)).mapToObj(i -> names.get(Math.min(i, names.size() - 1))))
                .map(dialect::encode)
                .toArray();
    }

    @Override
    public Mono<Boolean> replace(String group, String name, long expectedVersion, Versioned next) {
        return write(group, name, next, (link, row) -> {
            if (expectedVersion == ABSENT) {
                return requireKey(link).then(link.update(link.dialect().insertRow(), row.toArray()));
            }
            row.add(expectedVersion);
            return link.update(
                    "UPDATE reactor_raft SET version = ?, content = ? WHERE " + KEY + " AND version = ? AND "
                            + link.dialect().mayWrite(),
                    row.toArray());
        });
    }

    /** The table's key is not checked here: the expected records show that the group has begun. */
    @Override
    public Mono<Boolean> createIf(String group, String name, Versioned value, Map<String, Long> expected) {
        return Mono.defer(() -> lastDialect == null || lastDialect == Dialect.H2
                ? SqlGroupStore.super.createIf(group, name, value, expected)
                : write(group, name, value, (link, row) -> {
                    Dialect dialect = link.dialect();
                    expected.forEach((other, version) ->
                            row.addAll(List.of(dialect.encode(group), dialect.encode(other), version)));
                    return link.update(dialect.insertRowIf(expected.size()), row.toArray());
                }));
    }

    /** The statement gets the parameters of the row, and may add to them. */
    private Mono<Boolean> write(
            String group, String name, Versioned next, BiFunction<Link, List<Object>, Mono<Long>> statement) {
        // Check the limits here, because MySQL without its strict mode would silently truncate a long value.
        if (group.length() > MAX_GROUP_LENGTH
                || name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_LENGTH
                || next.value().remaining() > MAX_VALUE_BYTES) {
            return Mono.error(new IllegalArgumentException(
                    "The record " + name + " of " + group + " exceeds a limit of GroupStore"));
        }
        return call(link -> {
            Dialect dialect = link.dialect();
            byte[] content = new byte[next.value().remaining()];
            next.value().get(content);
            List<Object> row =
                    new ArrayList<>(List.of(next.version(), content, dialect.encode(group), dialect.encode(name)));
            return statement
                    .apply(link, row)
                    .delayUntil(rows -> explainNone(link, rows))
                    .onErrorReturn(is(link, Fault.DUPLICATE), 0L)
                    .flatMap(rows -> rows > 1 ? Mono.error(Diagnosis.severalRows(group, name)) : Mono.just(rows > 0));
        });
    }

    /** On MySQL, a statement also changes no row if the server is read-only. That is an error, and no lost race. */
    private static Mono<?> explainNone(Link link, long rows) {
        return rows == 0 && link.dialect() == Dialect.MYSQL ? timeOf(link) : Mono.empty();
    }

    /**
     * Fails if the table lacks its key. Without the key, two instances could both insert the group's record, and each
     * instance would begin a group.
     */
    private static Mono<Void> requireKey(Link link) {
        return Mono.justOrEmpty(link.dialect().keyQuery())
                .flatMap(query -> link.query(query, List.of()))
                .filter(List::isEmpty)
                // The catalogue also shows no key if the table or the right to it is missing.
                .flatMap(none -> link.query(NO_ROWS, List.of()))
                .flatMap(isThere -> Mono.error(Diagnosis.noKey()));
    }

    @Override
    public Flux<String> names(String group) {
        return call(link -> namesOf(link, group)).flatMapIterable(names -> names);
    }

    @Override
    public Flux<String> groupsWith(String name) {
        return call(link -> list(link, "group_name", "record_name = ?", name)).flatMapIterable(groups -> groups);
    }

    private static Mono<List<String>> namesOf(Link link, String group) {
        return list(link, "record_name", "group_name = ?", group);
    }

    private static Mono<List<String>> list(Link link, String column, String condition, String value) {
        Dialect dialect = link.dialect();
        return link.query(
                        dialect.select(column, condition),
                        List.of(String.class, dialect.nameType()),
                        dialect.encode(value))
                .map(rows -> requirePrimary(rows).stream()
                        .flatMap(row -> row.get(1, Object.class).stream())
                        .map(dialect::decode)
                        .toList());
    }

    @Override
    public Mono<Void> remove(String group, String name) {
        return removeAll(group, List.of(name));
    }

    @Override
    public Mono<Void> removeAll(String group, List<String> names) {
        return call(link -> link.update(
                        "DELETE FROM reactor_raft WHERE " + among(names) + " AND "
                                + link.dialect().mayWrite(),
                        parametersAmong(link.dialect(), group, names))
                .delayUntil(rows -> explainNone(link, rows))
                .then());
    }

    @Override
    public Mono<String> whyNotDurable() {
        return call(Fitness::whyNotDurable);
    }

    @Override
    public Mono<String> host() {
        return call(link -> Mono.justOrEmpty(link.host())).onErrorComplete();
    }

    @Override
    public Mono<Instant> time() {
        return call(Table::timeOf);
    }

    private static Mono<Instant> timeOf(Link link) {
        return link.query(link.dialect().timeQuery(), List.of(String.class, Long.class))
                .map(rows -> requirePrimary(rows).get(0).get(1, Long.class).orElseThrow())
                .map(Instant::ofEpochMilli);
    }

    @Override
    public Mono<Void> createTable() {
        return call(link -> Fitness.ifSupported(link, Mono.<Void>empty()))
                .then(createIfMissing())
                .then(awaitKey());
    }

    /**
     * H2 shows a new table to other sessions before it has added the table's key. An instance that lost the race to
     * create the table therefore waits for the key. If the key does not come, {@link #check} reports that.
     */
    private Mono<Void> awaitKey() {
        return call(link -> link.dialect() == Dialect.H2 ? requireKey(link) : Mono.<Void>empty())
                .retryWhen(Retry.fixedDelay(MAX_KEY_POLLS, KEY_POLL_INTERVAL)
                        .scheduler(threads.serial())
                        .filter(SchemaException.class::isInstance))
                .onErrorComplete(Exceptions::isRetryExhausted);
    }

    private Mono<Void> createIfMissing() {
        // Query the table first, because even CREATE TABLE IF NOT EXISTS needs the right to create. That statement can
        // also lose a race with another instance, so its failure counts only if the table is still missing.
        return call(link -> link.query(NO_ROWS, List.of())
                .then()
                .onErrorResume(
                        is(link, Fault.NO_TABLE),
                        missing -> link.update(link.dialect().createTable())
                                .then()
                                .onErrorResume(refusal ->
                                        link.query(NO_ROWS, List.of()).then().onErrorMap(stillMissing -> refusal))
                                .onErrorMap(
                                        is(link, Fault.NO_RIGHT),
                                        refusal -> Diagnosis.mayNotCreate(link.dialect(), refusal))));
    }

    @Override
    public Mono<Void> check() {
        // Run each kind of statement on no rows, so that the database checks every right and nothing changes.
        return call(link -> Fitness.ifSupported(
                link,
                namesOf(link, "")
                        .then(requireKey(link))
                        .then(link.update(
                                link.dialect().insert("(group_name, record_name, version, content) " + NO_ROWS)))
                        .then(
                                link.update(
                                        "UPDATE reactor_raft SET version = version, content = content WHERE group_name = '' AND 1 = 0"))
                        .then(link.update("DELETE FROM reactor_raft WHERE group_name = '' AND 1 = 0"))
                        .then()));
    }

    @Override
    public Mono<Boolean> isEmbedded() {
        return call(link -> link.dialect() == Dialect.H2
                ? link.query(
                                "SELECT 1 FROM INFORMATION_SCHEMA.SESSIONS WHERE SESSION_ID = SESSION_ID() AND SERVER IS NULL",
                                List.of())
                        .map(rows -> !rows.isEmpty())
                : Mono.just(false));
    }

    @Override
    public Mono<Void> close() {
        return connection.close();
    }

    private <T> Mono<T> call(Function<Link, Mono<T>> statement) {
        return connection.call(link -> statement
                .apply(link)
                .doFirst(() -> lastDialect = link.dialect())
                .retryWhen(Retry.max(MAX_RETRIES)
                        .filter(is(link, Fault.CONFLICT))
                        .onRetryExhaustedThrow((retry, last) -> last.failure()))
                .onErrorResume(error -> Diagnosis.explain(link, error)));
    }

    private static Predicate<Throwable> is(Link link, Fault fault) {
        return error -> link.faultOf(error) == fault;
    }

    /**
     * Returns the rows, or throws if they come from a read-only server. A replica may lag, and the lease of a living
     * group would then look expired.
     */
    private static List<Link.Row> requirePrimary(List<Link.Row> rows) {
        if (rows.get(0).get(0, String.class).isEmpty()) {
            throw Diagnosis.readOnly(null);
        }
        return rows;
    }
}
