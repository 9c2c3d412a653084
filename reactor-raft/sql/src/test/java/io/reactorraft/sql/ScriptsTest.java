package io.reactorraft.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.DatabaseServer;
import io.reactorraft.harness.FullCampaign;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.ClassLoaderResourceAccessor;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScriptsTest {

    @Test
    @Tag("slow")
    void flywayRunsTheScript(@TempDir Path migrations) throws IOException {
        Database database = Database.h2("flyway");
        Files.writeString(migrations.resolve("V1__reactor_raft.sql"), script("h2"));
        Flyway.configure()
                .dataSource(database.jdbcUrl(), database.user(), database.password())
                .locations("filesystem:" + migrations)
                .load()
                .migrate();
        expectTable(database);
    }

    @Test
    @Tag("slow")
    void liquibaseRunsTheChangelog() throws Exception {
        runChangelog(Database.h2("liquibase"));
    }

    @Test
    @FullCampaign
    void liquibaseChoosesTheScriptOfEachServer(@TempDir Path folder) throws Exception {
        try (DatabaseServer postgres = DatabaseServer.postgres(folder);
                DatabaseServer mariadb = DatabaseServer.mariadb(folder)) {
            runChangelog(Database.of(Dialect.POSTGRESQL, postgres));
            runChangelog(Database.of(Dialect.MYSQL, mariadb));
        }
    }

    @Test
    void mariadbHasTheScriptOfMysql() throws IOException {
        assertThat(script("mariadb")).isEqualTo(script("mysql"));
    }

    @SuppressWarnings("deprecation") // Spring Boot runs Liquibase this way.
    static void runChangelog(Database database) throws Exception {
        try (Liquibase liquibase = new Liquibase(
                "io/reactorraft/sql/changelog.xml",
                new ClassLoaderResourceAccessor(),
                new JdbcConnection(database.connect()))) {
            liquibase.update("");
        }
        expectTable(database);
    }

    private static String script(String database) throws IOException {
        return Files.readString(Path.of("src/main/resources/io/reactorraft/sql/schema-" + database + ".sql"));
    }

    private static void expectTable(Database database) {
        SqlGroupStore store = Api.JDBC.unpooled(database);
        SqlStoreContract.expect(
                store.check().then(SqlStoreContract.write(store, 1)).delayUntil(written -> store.close()), true);
    }
}
