package io.reactorraft.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.harness.DatabaseServer;
import io.reactorraft.harness.FullCampaign;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Tag("campaign")
class PostgresTest {

    private static @Nullable DatabaseServer server;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = DatabaseServer.postgres(folder);
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(server).ifPresent(DatabaseServer::close);
    }

    abstract static class OnPostgres extends ServerContract {
        OnPostgres(Api api) {
            super(api, Database.of(Dialect.POSTGRESQL, Objects.requireNonNull(server)));
        }

        @Test
        void aCrashLosesNoWriteOfAUserWithAsynchronousCommits() {
            Database user = userWith("ALL");
            database.run("ALTER USER " + user.user() + " SET synchronous_commit = off");
            SqlGroupStore store = unpooled(user);
            for (int version = 1; version <= 20; version++) {
                expect(write(store, version), true);
            }
            expect(store.createIf("g", "row", value(1, "text"), Map.of("n", 20L)), true);

            Objects.requireNonNull(server).crash();
            server.start();

            expect(
                    unpooled(user).readAll("g", List.of("n", "row")),
                    Map.of("n", value(20, "text"), "row", value(1, "text")));
        }

        @Test
        void anUnloggedTableIsNamed() {
            SqlGroupStore store = unpooled(database);
            assertThat(store.whyNotDurable().block(SOON)).isNull();
            database.run("ALTER TABLE reactor_raft SET UNLOGGED");
            try {
                assertThat(store.whyNotDurable().block(SOON)).contains("SET LOGGED");
            } finally {
                database.run("ALTER TABLE reactor_raft SET LOGGED");
            }
        }

        @Test
        void aServerWithoutFsyncIsNamedUnlessItIsNeon() {
            SqlGroupStore store = unpooled(database);
            database.run("ALTER SYSTEM SET fsync = off");
            try {
                restart();
                assertThat(store.whyNotDurable().block(SOON)).contains("Set fsync=on");

                Database onNeon = userWith("ALL");
                database.run("ALTER USER " + onNeon.user() + " SET neon.timeline_id = 'b2a1'");
                assertThat(unpooled(onNeon).whyNotDurable().block(SOON)).isNull();
            } finally {
                database.run("ALTER SYSTEM RESET fsync");
                restart();
            }
        }

        /** Each setting would skip the standby, or hide that somebody has cancelled the wait for it. */
        @Test
        void noWriteIsConfirmedWithoutTheSynchronousStandby() {
            Database user = userWith("ALL");
            database.run("ALTER USER " + user.user() + " SET synchronous_commit = local");
            database.run("ALTER USER " + user.user() + " SET client_min_messages = error");
            SqlGroupStore store = unpooled(user);
            expect(write(store, 1), true);
            database.run("ALTER SYSTEM SET synchronous_standby_names = 'away'");
            try {
                restart();
                Mono<Long> watchdog = Mono.fromCallable(
                                () -> database.count(
                                        "(SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep') cancelled"))
                        .delaySubscription(Duration.ofMillis(20), Schedulers.boundedElastic())
                        .repeat()
                        .ignoreElements();
                SqlGroupStore again = unpooled(user);

                for (Mono<?> call : List.of(
                        write(again, 2),
                        again.createIf("g", "row", value(1, "text"), Map.of("n", 2L)),
                        again.remove("g", "row"))) {
                    assertThatThrownBy(() -> call.takeUntilOther(watchdog).block(SOON))
                            .hasMessageContaining("its standby may lack that write");
                }
            } finally {
                database.run("ALTER SYSTEM RESET synchronous_standby_names");
                restart();
            }
        }

        @Test
        void withoutAStandbyAWarningStopsNoWrite() {
            database.run(
                    "CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE WARNING 'seen'; RETURN NEW; END $$");
            try {
                database.run("CREATE TRIGGER audit AFTER INSERT ON reactor_raft FOR EACH ROW EXECUTE FUNCTION audit()");

                expect(write(unpooled(database), 1), true);
            } finally {
                database.run("DROP FUNCTION audit CASCADE");
            }
        }

        @Test
        void anotherProductWithThisProtocolIsRefusedByName() {
            Database user = userWith("ALL");
            String schema = "of_" + user.user();
            database.run("CREATE SCHEMA " + schema + " AUTHORIZATION " + user.user());
            database.run("ALTER USER " + user.user() + " SET search_path = " + schema + ", public, pg_catalog");
            String version = "CREATE OR REPLACE FUNCTION " + schema
                    + ".version() RETURNS text LANGUAGE sql AS $$ SELECT '%s' $$";
            SqlGroupStore store = unpooled(user);

            database.run(version.formatted("CockroachDB CCL v25.2.0"));
            for (Mono<?> call : List.of(store.check(), store.createTable(), store.whyNotDurable())) {
                assertThatThrownBy(() -> call.block(SOON))
                        .isInstanceOf(UnsupportedDatabaseException.class)
                        .hasMessageContaining("The database is CockroachDB.");
            }

            database.run(version.formatted("OtherDB 1.0"));
            database.run("CREATE FUNCTION " + schema + ".to_regclass(text) RETURNS regclass LANGUAGE plpgsql"
                    + " AS $$ BEGIN RAISE feature_not_supported; END $$");
            assertThatThrownBy(() -> unpooled(user).whyNotDurable().block(SOON))
                    .isInstanceOf(UnsupportedDatabaseException.class)
                    .hasMessageContaining("OtherDB 1.0");
        }

        private void restart() {
            Objects.requireNonNull(server).stop();
            server.start();
        }

        @Test
        void theFirstCallAfterARestartSucceeds() {
            outlastsARestartOf(Objects.requireNonNull(server));
        }

        @Test
        @FullCampaign
        void aStandbyIsNotReadAndThePoolFindsThePrimary(@TempDir Path folder) throws IOException {
            try (DatabaseServer standby = DatabaseServer.postgres(folder)) {
                Database.of(Dialect.POSTGRESQL, standby).run(Dialect.POSTGRESQL.createTable());
                standby.stop();
                Files.setOwner(
                        Files.createFile(standby.data().resolve("standby.signal")), Files.getOwner(standby.data()));
                standby.start();
                Relay relay = new Relay(standby.port());
                SqlGroupStore store = through(relay, 1).store();
                expect(store.isEmbedded(), false);
                relay.leadTo(database.port());
                expectReadOnly(store.read("g", "n"));
                expect(write(store, 1), true);
            }
        }
    }

    @Nested
    class Jdbc extends OnPostgres {
        Jdbc() {
            super(Api.JDBC);
        }
    }

    @Nested
    class R2dbc extends OnPostgres {
        R2dbc() {
            super(Api.R2DBC);
        }
    }
}
