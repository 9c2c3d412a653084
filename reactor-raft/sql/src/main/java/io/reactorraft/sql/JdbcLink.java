package io.reactorraft.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Adapts one JDBC connection to {@link Link}, for {@link JdbcGroupStore}. JDBC blocks, so every call to the driver runs
 * on {@link StoreThreads}. The link turns auto-commit on and dirty reads off, because the store must confirm and read
 * only committed changes. It restores the settings at the end, since the connection may belong to a pool.
 *
 * <p><b>Threads.</b> Any thread may call. A running statement holds this object's monitor, so a busy connection never
 * goes back to its pool.
 */
final class JdbcLink implements Link {

    /**
     * Ends a read from a silent server. MariaDB's driver cannot abort a read, so only this timeout frees the thread and
     * the connection's place in the pool.
     */
    private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(10);

    /** Finds the first host of a JDBC URL. Group 1 is an IPv6 address, and group 2 is a name or an IPv4 address. */
    private static final Pattern HOST =
            Pattern.compile("^[\\w:+-]+//(?:[^/?;]*@)?(?:\\[([\\p{XDigit}:.]+)]|([\\w.-]+))(?::\\d+)?(?:[,/?;]|$)");

    private final Connection connection;
    private final StoreThreads threads;
    private final Dialect dialect;
    private final Optional<String> host;

    /** The steps that undo this link's changes to the connection's settings, with the latest change first. */
    private final Deque<Step> restore = new ArrayDeque<>();

    /** The statement that is being executed, so that {@link #abort} can cancel it from another thread. */
    private volatile @Nullable Statement running;

    private JdbcLink(Connection connection, StoreThreads threads) throws SQLException {
        this.connection = connection;
        this.threads = threads;
        dialect = Dialect.of(connection.getMetaData().getDatabaseProductName());
        host = hostOf(String.valueOf(connection.getMetaData().getURL()));
        try {
            int timeout = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, (int) NETWORK_TIMEOUT.toMillis());
            restore.push(() -> connection.setNetworkTimeout(Runnable::run, timeout));
        } catch (SQLFeatureNotSupportedException e) {
            // The link works without the timeout, which is only a fallback for an abort that has no effect.
        }
        if (!connection.getAutoCommit()) {
            connection.setAutoCommit(true);
            restore.push(() -> connection.setAutoCommit(false));
        }
        if (connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            restore.push(() -> connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED));
        }
    }

    /** Returns a publisher that opens a new link for each subscription. */
    static Mono<Link> connector(DataSource source, StoreThreads threads) {
        Objects.requireNonNull(source, "dataSource");
        return threads.call(() -> open(source, threads));
    }

    private static Link open(DataSource source, StoreThreads threads) throws SQLException {
        Connection connection = source.getConnection();
        try {
            return new JdbcLink(connection, threads);
        } catch (SQLException | RuntimeException e) {
            try (connection) {
                throw e;
            }
        }
    }

    /** Returns the first host of the URL, or empty if the URL names no host. */
    static Optional<String> hostOf(String url) {
        Matcher plain = HOST.matcher(url.replaceFirst("//(?:address=)?\\(host=([^),]+).*", "//$1"));
        return plain.find() ? Optional.of(plain.group(plain.group(1) != null ? 1 : 2)) : Optional.empty();
    }

    @Override
    public Dialect dialect() {
        return dialect;
    }

    @Override
    public Optional<String> host() {
        return host;
    }

    @Override
    public Mono<Long> update(String sql, Object... parameters) {
        return Mono.defer(() -> {
            Warnings warnings = new Warnings();
            return threads.call(() -> execute(sql, parameters, statement -> update(statement, warnings)))
                    .flatMap(rows -> warnings.confirm(this, rows));
        });
    }

    private long update(PreparedStatement statement, Warnings warnings) throws SQLException {
        long rows = statement.executeUpdate();
        SQLWarning first = dialect == Dialect.POSTGRESQL ? statement.getWarnings() : null;
        for (SQLWarning each = first; each != null; each = each.getNextWarning()) {
            warnings.add(each.getSQLState(), each.getMessage());
        }
        return rows;
    }

    @Override
    public Mono<List<Row>> query(String sql, List<Class<?>> columns, Object... parameters) {
        return threads.call(() -> execute(sql, parameters, statement -> {
            try (ResultSet result = statement.executeQuery()) {
                List<Row> rows = new ArrayList<>();
                while (result.next()) {
                    rows.add(rowOf(result, columns));
                }
                return rows;
            }
        }));
    }

    private static Row rowOf(ResultSet result, List<Class<?>> columns) throws SQLException {
        List<Optional<Object>> values = new ArrayList<>();
        for (Class<?> type : columns) {
            int column = values.size() + 1;
            values.add(Optional.ofNullable(
                    type == byte[].class ? result.getBytes(column) : result.getObject(column, type)));
        }
        return new Row(values);
    }

    private synchronized <T> T execute(String sql, Object[] parameters, Execution<T> execution) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            running = statement;
            return execution.run(statement);
        } finally {
            running = null;
        }
    }

    @Override
    public Fault faultOf(Throwable error) {
        return error instanceof SQLException sql ? dialect.faultOf(sql.getSQLState(), sql.getErrorCode()) : Fault.OTHER;
    }

    @Override
    public Mono<Void> release() {
        return attempt(this::restoreAndClose);
    }

    @Override
    public Mono<Void> abort() {
        // Cancel the statement first. A server keeps the session of a statement that waits for a lock, even after the
        // socket is closed.
        Statement statement = running;
        Mono<Void> cancel = statement == null ? Mono.empty() : attempt(statement::cancel);
        return threads.subscribe(cancel.timeout(KeptConnection.GRACE, Mono.empty(), threads.serial())
                .then(attempt(() -> connection.abort(Runnable::run)))
                // A pool learns from a failed statement that the connection is broken.
                .then(query("SELECT 1", List.of()).onErrorComplete())
                .then(release()));
    }

    private synchronized void restoreAndClose() throws SQLException {
        try (connection) {
            for (Step step : restore) {
                step.run();
            }
        }
    }

    /** Runs a step of the clean-up and ignores its failure, so that the following steps still run. */
    private Mono<Void> attempt(Step step) {
        return threads.call(() -> {
                    step.run();
                    return true;
                })
                .onErrorComplete()
                .then();
    }

    private interface Step {
        void run() throws SQLException;
    }

    private interface Execution<T> {
        T run(PreparedStatement statement) throws SQLException;
    }
}
