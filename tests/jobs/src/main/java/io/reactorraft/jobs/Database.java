package io.reactorraft.jobs;

import io.r2dbc.spi.Connection;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactoryOptions;
import io.reactorraft.harness.DatabaseServer;
import io.reactorraft.harness.Namespaces;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The server of a {@link Setup}, with the table that a migration would have created. For one thread. */
final class Database implements AutoCloseable {
    private final boolean isMariadb;
    private final Path folder;
    private final DatabaseServer server;
    private @Nullable Standby standby;

    Database(Setup setup, Path folder) {
        this.folder = folder;
        isMariadb = setup == Setup.MARIADB_R2DBC;
        server = isMariadb ? DatabaseServer.mariadb(folder) : DatabaseServer.postgres(folder);
        if (isMariadb) {
            onMariadb(connection -> numbers(connection, schema("mariadb")).count());
        } else {
            onPostgres(setup.hasGroup() ? schema("postgresql") : ShedLockReplica.TABLE);
        }
    }

    List<String> properties() {
        String prefix = isMariadb ? "--spring.r2dbc." : "--spring.datasource.";
        return List.of(
                prefix + "url=" + (isMariadb ? server.r2dbcUrl() : jdbcUrl()),
                prefix + "username=" + server.user(),
                prefix + "password=" + server.password());
    }

    private String jdbcUrl() {
        return standby == null ? server.jdbcUrl() : standby.jdbcUrl();
    }

    /** Gives PostgreSQL a standby. From now on only processes in the namespaces reach the two servers. */
    Standby addStandby(Namespaces machines, boolean isSynchronous) {
        Standby added = new Standby(server, folder.resolve("standby"));
        standby = added;
        added.follow(machines, isSynchronous);
        return added;
    }

    /** From now on only processes in the namespaces reach the server. */
    void moveTo(Namespaces machines, String name) {
        server.moveTo(machines, name);
    }

    /** The pieces of claims that are not the first of their base. */
    long furtherPiecesOfClaims() {
        return count("record_name LIKE 'claims-%' AND record_name NOT LIKE '%-0'");
    }

    /** Whether the table has the private key that members of release 0.8 share. */
    boolean hasSharedKey() {
        return count("record_name = 'certificate'") > 0;
    }

    private long count(String condition) {
        String sql = "SELECT COUNT(*) AS Value FROM reactor_raft WHERE " + condition;
        return isMariadb
                ? onMariadb(connection -> numbers(connection, sql).single())
                : Objects.requireNonNull(postgres().queryForObject(sql, Long.class));
    }

    void stop() {
        server.stop();
    }

    /** Returns when the server takes connections. */
    void start() {
        server.start();
    }

    /** Waits, and answers how many statements the server got meanwhile from all its clients. BEGIN and COMMIT count, too. */
    long statementsWithin(Duration window) {
        if (isMariadb) {
            return onMariadb(connection -> {
                Mono<Long> count = Mono.defer(() -> numbers(connection, "SHOW GLOBAL STATUS LIKE 'Questions'")
                        .single());
                // The second question counts itself.
                return count.delayElement(window).flatMap(before -> count.map(after -> after - before - 1));
            });
        }
        onPostgres("ALTER SYSTEM SET log_statement = 'all'");
        onPostgres("SELECT pg_reload_conf()");
        long before = loggedStatements();
        Instance.passUntil(System.currentTimeMillis() + window.toMillis());
        return loggedStatements() - before;
    }

    private long loggedStatements() {
        return Instance.lines(server.logFile())
                .filter(line -> line.contains("LOG:  execute ") || line.contains("LOG:  statement: "))
                .count();
    }

    private void onPostgres(String sql) {
        postgres().execute(sql);
    }

    private JdbcTemplate postgres() {
        return new JdbcTemplate(new DriverManagerDataSource(server.jdbcUrl(), server.user(), server.password()));
    }

    private long onMariadb(Function<Connection, Mono<Long>> work) {
        var options = ConnectionFactoryOptions.parse(server.r2dbcUrl())
                .mutate()
                .option(ConnectionFactoryOptions.USER, server.user())
                .option(ConnectionFactoryOptions.PASSWORD, server.password())
                .build();
        return Mono.usingWhen(ConnectionFactories.get(options).create(), work, Connection::close)
                .blockOptional()
                .orElseThrow();
    }

    private static Flux<Long> numbers(Connection connection, String sql) {
        return Flux.from(connection.createStatement(sql).execute())
                .concatMap(result -> result.map(row -> Long.valueOf(String.valueOf(row.get("Value")))));
    }

    private static String schema(String platform) {
        try {
            return new ClassPathResource("io/reactorraft/sql/schema-" + platform + ".sql")
                    .getContentAsString(StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        if (standby != null) {
            standby.close();
        }
        server.close();
    }
}
