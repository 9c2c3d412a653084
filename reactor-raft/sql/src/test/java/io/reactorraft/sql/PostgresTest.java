package io.reactorraft.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.DatabaseServer;
import io.reactorraft.harness.FullCampaign;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        void aServerWithoutFsyncIsNamed() {
            SqlGroupStore store = unpooled(database);
            database.run("ALTER SYSTEM SET fsync = off");
            try {
                restart();
                assertThat(store.whyNotDurable().block(SOON)).contains("Set fsync=on");
            } finally {
                database.run("ALTER SYSTEM RESET fsync");
                restart();
            }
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
