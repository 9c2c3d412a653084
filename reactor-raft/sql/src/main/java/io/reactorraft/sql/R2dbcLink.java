package io.reactorraft.sql;

import io.r2dbc.spi.Connection;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.IsolationLevel;
import io.r2dbc.spi.R2dbcException;
import io.r2dbc.spi.Result;
import io.r2dbc.spi.Statement;
import io.r2dbc.spi.Wrapped;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Adapts one R2DBC connection to {@link Link}, for {@link R2dbcGroupStore}. The link turns auto-commit on and dirty
 * reads off, because the store must confirm and read only committed changes. It restores the settings when it releases
 * the connection, which may belong to a pool. R2DBC cannot cancel a statement, so this class also has each database's
 * way of ending a statement that waits for a lock.
 *
 * <p><b>Threads.</b> Any thread may call. The driver is called on {@link StoreThreads}, because H2's driver blocks.
 */
final class R2dbcLink implements Link {

    /**
     * Matches a parameter marker. The drivers of PostgreSQL and H2 get numbered markers instead, such as {@code $1}.
     */
    private static final Pattern MARKER = Pattern.compile("\\?");

    /** Ends an attempt to connect that a driver or a pool would never end. A connection that comes later is lost. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(10);

    /**
     * Limits a wait for a lock to 2 s, so that the server ends the wait before the node gives the call up. By default,
     * MySQL and MariaDB let a statement wait for a table's lock for a day or a year, and keep its session meanwhile.
     * Their R2DBC drivers cannot cancel the statement.
     */
    private static final String LOCK_WAITS = "lock_wait_timeout = 2, innodb_lock_wait_timeout = 2";

    /** Reads the session's own limits, in the form of the assignments that restore them. */
    private static final String PRESENT_LOCK_WAITS =
            "SELECT CONCAT('lock_wait_timeout = ', @@session.lock_wait_timeout,"
                    + " ', innodb_lock_wait_timeout = ', @@session.innodb_lock_wait_timeout)";

    private final Connection connection;
    private final StoreThreads threads;
    private final Dialect dialect;

    /** Whether the connection arrived with auto-commit turned off. */
    private final boolean manualCommit;

    /** Whether the connection arrived with the isolation level "read uncommitted". */
    private final boolean dirtyReads;

    private volatile Mono<?> restoreLockWaits = Mono.empty();

    private R2dbcLink(Connection connection, Dialect dialect, StoreThreads threads) {
        this.connection = connection;
        this.threads = threads;
        this.dialect = dialect;
        manualCommit = !connection.isAutoCommit();
        dirtyReads = IsolationLevel.READ_UNCOMMITTED.equals(connection.getTransactionIsolationLevel());
    }

    /** Returns a publisher that opens a new link for each subscription. */
    static Mono<Link> connector(ConnectionFactory factory, StoreThreads threads) {
        Objects.requireNonNull(factory, "connectionFactory");
        // Mono.from would cancel the factory's publisher as soon as that publisher has emitted the connection.
        return threads.subscribe(Flux.<Connection>defer(() -> Flux.from(factory.create()))
                        .single()
                        .timeout(CONNECT_TIMEOUT, threads.serial()))
                .flatMap(connection -> threads.call(
                                () -> new R2dbcLink(connection, dialectOf(factory, connection), threads))
                        .flatMap(link -> link.configure(true, IsolationLevel.READ_COMMITTED)
                                .then(link.limitLockWaits())
                                .<Link>thenReturn(link))
                        .onErrorResume(error ->
                                Mono.from(connection.close()).onErrorComplete().then(Mono.error(error))));
    }

    /**
     * Detects the dialect from the product name, or else from the factory's name. MySQL's driver reports the comment of
     * the server's build as the product name, such as "Source distribution".
     */
    private static Dialect dialectOf(ConnectionFactory factory, Connection connection) {
        try {
            return Dialect.of(connection.getMetadata().getDatabaseProductName());
        } catch (UnsupportedDatabaseException e) {
            return Dialect.of(factory.getMetadata().getName());
        }
    }

    /** Changes or restores only those settings that were unsuitable when the connection arrived. */
    private Mono<Void> configure(boolean autoCommit, IsolationLevel isolation) {
        return run(() -> manualCommit ? connection.setAutoCommit(autoCommit) : Mono.empty())
                .then(run(() -> dirtyReads ? connection.setTransactionIsolationLevel(isolation) : Mono.empty()));
    }

    /**
     * Sets {@link #LOCK_WAITS} on MySQL. An error is ignored, because a proxy may refuse these variables and the
     * connection works without them.
     */
    private Mono<Void> limitLockWaits() {
        if (dialect != Dialect.MYSQL) {
            return Mono.empty();
        }
        return query(PRESENT_LOCK_WAITS, List.of(String.class))
                .doOnNext(rows -> restoreLockWaits =
                        update("SET SESSION " + rows.get(0).get(0, String.class).orElseThrow()))
                .then(update("SET SESSION " + LOCK_WAITS))
                .onErrorComplete()
                .then();
    }

    @Override
    public Dialect dialect() {
        return dialect;
    }

    @Override
    public Optional<String> host() {
        return Optional.empty();
    }

    @Override
    public Mono<Long> update(String sql, Object... parameters) {
        return Mono.defer(() -> {
            Warnings warnings = new Warnings();
            return threads.subscribe(execute(sql, parameters)
                            .map(result -> dialect == Dialect.POSTGRESQL ? noting(result, warnings) : result)
                            .concatMap(Result::getRowsUpdated)
                            .reduce(0L, Long::sum))
                    .flatMap(rows -> warnings.confirm(this, rows));
        });
    }

    /** Only a filter sees the warnings of a result, and leaves its errors to the driver. It lets every segment pass. */
    private static Result noting(Result result, Warnings warnings) {
        return result.filter(segment -> {
            if (segment instanceof Result.Message message) {
                warnings.add(message.sqlState(), message.message());
            }
            return true;
        });
    }

    @Override
    public Mono<List<Row>> query(String sql, List<Class<?>> columns, Object... parameters) {
        return threads.subscribe(execute(sql, parameters)
                .concatMap(result -> result.map((row, metadata) -> new Row(IntStream.range(0, columns.size())
                        .mapToObj(i -> Optional.<Object>ofNullable(row.get(i, columns.get(i))))
                        .toList())))
                .collectList());
    }

    private Flux<Result> execute(String sql, Object[] parameters) {
        return Flux.defer(() -> {
            AtomicInteger markers = new AtomicInteger();
            Statement statement = connection.createStatement(
                    dialect == Dialect.MYSQL
                            ? sql
                            : MARKER.matcher(sql).replaceAll(marker -> "\\$" + markers.incrementAndGet()));
            for (int i = 0; i < parameters.length; i++) {
                statement.bind(i, parameters[i]);
            }
            return Flux.<Result>from(statement.execute());
        });
    }

    @Override
    public Fault faultOf(Throwable error) {
        return error instanceof R2dbcException sql
                ? dialect.faultOf(sql.getSqlState(), sql.getErrorCode())
                : Fault.OTHER;
    }

    @Override
    public Mono<Void> release() {
        return threads.subscribe(withinGrace(restoreLockWaits.then(configure(false, IsolationLevel.READ_UNCOMMITTED)))
                .then(run(connection::close)));
    }

    @Override
    public Mono<Void> abort() {
        return threads.subscribe(Mono.defer(() -> {
            // Close the physical connection before the pool's wrapper, because a pool drops a connection that comes
            // back closed. MySQL's driver closes only after its statement has ended. If the wrapper went back earlier,
            // the pool would hand the busy connection to the application.
            Connection physical = unwrap(connection);
            return withinGrace(run(() -> cancelStatement(physical)))
                    .then(run(physical::close).onErrorComplete())
                    .then(physical.equals(connection) ? Mono.empty() : run(connection::close));
        }));
    }

    private static Connection unwrap(Connection outer) {
        return outer instanceof Wrapped<?> wrapped
                        && wrapped.unwrap() instanceof Connection inner
                        && !inner.equals(outer)
                ? unwrap(inner)
                : outer;
    }

    /**
     * Cancels the running statement on PostgreSQL, which keeps the session of a statement that waits for a lock even
     * after the socket is closed. R2DBC has no such operation, so the driver's own method is called by reflection.
     */
    private static Publisher<?> cancelStatement(Connection physical) throws ReflectiveOperationException {
        for (Class<?> type : physical.getClass().getInterfaces()) {
            if (type.getName().equals("io.r2dbc.postgresql.api.PostgresqlConnection")) {
                return (Publisher<?>) type.getMethod("cancelRequest").invoke(physical);
            }
        }
        return Mono.empty();
    }

    private Mono<Void> run(Callable<Publisher<?>> step) {
        return threads.subscribe(Mono.fromCallable(step)
                .flatMap(publisher -> Flux.from(publisher).then()));
    }

    private Mono<Void> withinGrace(Mono<Void> step) {
        return step.timeout(KeptConnection.GRACE, threads.serial()).onErrorComplete();
    }
}
