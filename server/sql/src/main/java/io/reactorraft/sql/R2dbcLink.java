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

/** A connection of R2DBC. It calls the driver on threads that may block, because the driver of H2 blocks. Thread-safe. */
final class R2dbcLink implements Link {

    private static final Pattern MARKER = Pattern.compile("\\?");

    /** Ends an attempt to connect that a driver or a pool would never end. A connection that comes later is lost. */
    private static final Duration MAX_ATTEMPT = Duration.ofMinutes(10);

    /**
     * MySQL lets a statement wait for the lock of a table for a day or a year, and keeps its session meanwhile. Its drivers of R2DBC cannot
     * cancel the statement, so the server has to end the wait, before the node gives the call up.
     */
    private static final String LOCK_WAITS = "lock_wait_timeout = 2, innodb_lock_wait_timeout = 2";

    private static final String PRESENT_LOCK_WAITS =
            "SELECT CONCAT('lock_wait_timeout = ', @@session.lock_wait_timeout,"
                    + " ', innodb_lock_wait_timeout = ', @@session.innodb_lock_wait_timeout)";

    private final Connection connection;
    private final StoreThreads threads;
    private final Dialect dialect;
    private final boolean manualCommit;
    private final boolean dirtyReads;

    private volatile Mono<?> restoreLockWaits = Mono.empty();

    private R2dbcLink(Connection connection, Dialect dialect, StoreThreads threads) {
        this.connection = connection;
        this.threads = threads;
        this.dialect = dialect;
        manualCommit = !connection.isAutoCommit();
        dirtyReads = IsolationLevel.READ_UNCOMMITTED.equals(connection.getTransactionIsolationLevel());
    }

    static Mono<Link> connector(ConnectionFactory factory, StoreThreads threads) {
        Objects.requireNonNull(factory, "connectionFactory");
        // Mono.from would cancel the factory at its first connection.
        return threads.subscribe(Flux.<Connection>defer(() -> Flux.from(factory.create()))
                        .single()
                        .timeout(MAX_ATTEMPT, threads.serial()))
                .flatMap(connection -> threads.call(
                                () -> new R2dbcLink(connection, dialectOf(factory, connection), threads))
                        .flatMap(link -> link.configure(true, IsolationLevel.READ_COMMITTED)
                                .then(link.limitLockWaits())
                                .<Link>thenReturn(link))
                        .onErrorResume(error ->
                                Mono.from(connection.close()).onErrorComplete().then(Mono.error(error))));
    }

    /** As its product, MySQL's driver gives the comment of the server's build, such as "Source distribution". */
    private static Dialect dialectOf(ConnectionFactory factory, Connection connection) {
        try {
            return Dialect.of(connection.getMetadata().getDatabaseProductName());
        } catch (UnsupportedDatabaseException e) {
            return Dialect.of(factory.getMetadata().getName());
        }
    }

    private Mono<Void> configure(boolean autoCommit, IsolationLevel isolation) {
        return run(() -> manualCommit ? connection.setAutoCommit(autoCommit) : Mono.empty())
                .then(run(() -> dirtyReads ? connection.setTransactionIsolationLevel(isolation) : Mono.empty()));
    }

    /** A proxy may refuse these variables. The connection works all the same. */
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
        return threads.subscribe(
                execute(sql, parameters).concatMap(Result::getRowsUpdated).reduce(0L, Long::sum));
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
        return threads.subscribe(briefly(restoreLockWaits.then(configure(false, IsolationLevel.READ_UNCOMMITTED)))
                .then(run(connection::close)));
    }

    @Override
    public Mono<Void> abort() {
        return threads.subscribe(Mono.defer(() -> {
            // A pool drops a connection that comes back closed. MySQL's driver closes only after its statement has
            // ended,
            // and until then the pool would hand the connection to the application.
            Connection physical = unwrap(connection);
            return briefly(run(() -> cancelStatement(physical)))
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

    /** PostgreSQL keeps the session of a statement that waits for a lock, even if the socket is closed. R2DBC has no call to cancel it. */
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

    private Mono<Void> briefly(Mono<Void> step) {
        return step.timeout(KeptConnection.GRACE, threads.serial()).onErrorComplete();
    }
}
