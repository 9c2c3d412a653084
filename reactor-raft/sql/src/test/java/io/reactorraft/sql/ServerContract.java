package io.reactorraft.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.r2dbc.spi.IsolationLevel;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.DatabaseServer;
import io.reactorraft.harness.FullCampaign;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** What both stores do when a real server, or the way to it, fails. */
abstract class ServerContract extends SqlStoreContract {

    ServerContract(Api api, Database database) {
        super(api, database);
    }

    Api.Pool through(Relay relay, int poolSize) {
        Api.Pool pool = pool(
                database.replacing(":" + database.port(), ":" + relay.port()), IsolationLevel.READ_COMMITTED, poolSize);
        toClose.addLast(relay::close);
        return pool;
    }

    @Test
    void aBrokenConnectionCostsOneCallAtMost() throws IOException {
        Relay relay = new Relay(database.port());
        SqlGroupStore store = through(relay, 1).store();
        expect(write(store, 1), true);
        relay.cut();
        expect(write(store, 2).retry(1), true);
    }

    @Test
    void cancellingFreesTheStoreAndThePoolOfASilentConnection() throws IOException {
        Relay relay = new Relay(database.port());
        Api.Pool pool = through(relay, 2);
        SqlGroupStore store = pool.store();
        expect(write(store, 1), true);
        assertThat(write(store, 2).takeUntilOther(relay.silence()).block(SOON)).isNull();
        expect(write(store, 2), true);
        // MySQL's driver of R2DBC waits until TCP gives up. MariaDB's driver of JDBC waits for the network timeout, too
        // long for the sample.
        if (api == Api.R2DBC
                ? database.r2dbcUrl().contains("mysql")
                : database.jdbcUrl().contains("mariadb") && !Campaigns.areFull()) {
            relay.cut();
        }
        // Newer versions of HikariCP fill a free place only for a new request.
        assertThat(Flux.interval(Duration.ZERO, Duration.ofSeconds(2))
                        .flatMap(tick -> pool.borrow())
                        .blockFirst(SOON))
                .isNotNull();
    }

    @Test
    @FullCampaign
    void noCallIsLostToAConnectionThatFellSilentWhileIdle() throws IOException {
        Relay relay = new Relay(database.port());
        SqlGroupStore store = through(relay, 2).store();
        expect(write(store, 1), true);
        expect(
                relay.silence()
                        .thenReturn(true)
                        .zipWith(
                                write(store, 2).delaySubscription(KeptConnection.MAX_IDLE.plusMillis(100)),
                                Boolean::logicalAnd),
                true);
    }

    @Test
    @FullCampaign
    void aCancelledStatementThatWaitsForALockLeavesTheServer() throws SQLException {
        SqlGroupStore store = pool(database, IsolationLevel.READ_COMMITTED, 2).store();
        expect(write(store, 1), true);
        try (var other = database.connect();
                var statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("UPDATE reactor_raft SET version = 9");
            assertThat(write(store, 2).takeUntilOther(untilWaiting(1)).block(SOON))
                    .isNull();
            expect(store.read("g", "n"), value(1, "text"));
            untilWaiting(0).block(SOON);
        }
    }

    Mono<Long> untilWaiting(long statements) {
        String waiting = database.dialect() == Dialect.POSTGRESQL
                ? "pg_stat_activity WHERE wait_event_type = 'Lock'"
                : "information_schema.processlist WHERE info LIKE 'UPDATE reactor_raft%'";
        return Mono.fromCallable(() -> database.count(waiting))
                .delaySubscription(Duration.ofMillis(50), Schedulers.boundedElastic())
                .repeat()
                .filter(count -> count == statements)
                .next();
    }

    @Test
    void aReadOnlyServerIsNamed() {
        Database user = userWith("ALL");
        boolean postgres = database.dialect() == Dialect.POSTGRESQL;
        String setReadOnly = postgres
                ? "ALTER USER " + user.user() + " SET default_transaction_read_only = "
                : "SET GLOBAL read_only = ";
        database.run(setReadOnly + "ON");
        SqlGroupStore store = unpooled(user);
        try {
            expectReadOnly(write(store, 1));
            expectReadOnly(postgres ? store.check() : store.read("g", "n"));
        } finally {
            database.run(setReadOnly + "OFF");
        }
        expect(write(store, 1), true);
    }

    static void expectReadOnly(Mono<?> call) {
        assertThatThrownBy(() -> call.block(SOON)).hasMessageContaining("needs the primary server");
    }

    @Test
    void aWrongPasswordIsNamedAndNotShown() {
        assertThatThrownBy(() -> unpooled(database.as(database.user(), "mistaken"))
                        .check()
                        .block(SOON))
                .hasMessageContainingAll("No connection", "password", database.user())
                .hasMessageNotContaining("mistaken");
    }

    void outlastsARestartOf(DatabaseServer server) {
        SqlGroupStore store = unpooled(database);
        expect(write(store, 1), true);
        server.stop();
        try {
            assertThatThrownBy(() -> write(store, 2).retry(1).block(SOON))
                    .hasMessageContainingAll("No connection", "refused");
        } finally {
            server.start();
        }
        expect(write(store, 2), true);
    }
}
