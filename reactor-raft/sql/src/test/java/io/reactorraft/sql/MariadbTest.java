package io.reactorraft.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.DatabaseServer;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.spi.GroupStore;
import java.nio.file.Path;
import java.sql.SQLException;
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
class MariadbTest {

    private static @Nullable DatabaseServer server;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = DatabaseServer.mariadb(folder);
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(server).ifPresent(DatabaseServer::close);
    }

    abstract static class OnMariadb extends ServerContract {
        OnMariadb(Api api, String driver) {
            super(
                    api,
                    Database.of(Dialect.MYSQL, Objects.requireNonNull(server)).replacing("mariadb", driver));
        }

        @Test
        void aReadOnlyServerConfirmsNoWriteOfAnAdministrator() {
            SqlGroupStore store = unpooled(database);
            expect(write(store, 1), true);
            database.run("SET GLOBAL read_only = ON");
            try {
                expectReadOnly(write(store, 2));
                expectReadOnly(store.replace("g", "other", GroupStore.ABSENT, value(1, "text")));
                expectReadOnly(store.createIf("g", "other", value(1, "text"), Map.of("n", 1L)));
                expectReadOnly(store.remove("g", "n"));
            } finally {
                database.run("SET GLOBAL read_only = OFF");
            }
            expect(store.read("g", "n"), value(1, "text"));
            expect(store.names("g").collectList(), List.of("n"));
        }

        @Test
        void aServerThatDoesNotFlushItsCommitsIsNamed() {
            SqlGroupStore store = unpooled(database);
            assertThat(store.whyNotDurable().block(SOON)).isNull();
            database.run("SET GLOBAL innodb_flush_log_at_trx_commit = 2");
            try {
                assertThat(store.whyNotDurable().block(SOON)).contains("Set innodb_flush_log_at_trx_commit=1");
            } finally {
                database.run("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
            }
        }

        /** A backup holds such a lock for minutes. */
        @Test
        void aStatementThatWaitsForALockedTableLeavesTheServer() throws SQLException {
            SqlGroupStore store = unpooled(database);
            expect(write(store, 1), true);
            try (var backup = database.connect();
                    var statement = backup.createStatement()) {
                statement.execute("LOCK TABLES reactor_raft READ");

                write(store, 2)
                        .takeUntilOther(untilWaiting(1))
                        .onErrorComplete()
                        .block(SOON);

                assertThat(untilWaiting(0).block(SOON)).isZero();
            }
        }

        @Test
        @FullCampaign
        void theFirstCallAfterARestartSucceeds() {
            outlastsARestartOf(Objects.requireNonNull(server));
        }
    }

    @Nested
    class Jdbc extends OnMariadb {
        Jdbc() {
            super(Api.JDBC, "mariadb");
        }
    }

    @Nested
    class R2dbc extends OnMariadb {
        R2dbc() {
            super(Api.R2DBC, "mariadb");
        }
    }

    @Nested
    class JdbcOfMysql extends OnMariadb {
        JdbcOfMysql() {
            super(Api.JDBC, "mysql");
        }
    }

    @Nested
    class R2dbcOfMysql extends OnMariadb {
        R2dbcOfMysql() {
            super(Api.R2DBC, "mysql");
        }
    }
}
