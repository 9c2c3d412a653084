package io.reactorraft.spring.boot.internal.database;

import static io.reactorraft.spring.boot.internal.database.TestDatabase.assertRefused;
import static io.reactorraft.spring.boot.internal.database.TestDatabase.awaitGroup;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.sql.JdbcGroupStore;
import io.reactorraft.sql.SqlGroupStore;
import java.util.concurrent.locks.Lock;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.AdditionalAnswers;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.flyway.autoconfigure.FlywayMigrationStrategy;
import org.springframework.boot.jdbc.autoconfigure.DataSourceInitializationAutoConfiguration;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcInitializationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** When the table is made, and what a start says without it. */
class TableSetupTest {
    private static final String MODE = DatabaseProperties.INITIALIZE + "=";

    private static final TableSetup.Demands PRODUCTION = new TableSetup.Demands(false, true, false);

    private final TestDatabase database = new TestDatabase();

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"jdbc", "r2dbc"})
    void aMissingTableFailsTheStartUnlessAScriptMakesIt(String api) {
        ApplicationContextRunner application = database.over(api).withPropertyValues(MODE + "never");
        assertRefused(application, "reactor_raft", "create table");
        application
                .withConfiguration(AutoConfigurations.of(
                        api.equals("jdbc")
                                ? DataSourceInitializationAutoConfiguration.class
                                : R2dbcInitializationAutoConfiguration.class))
                .withPropertyValues("spring.sql.init.schema-locations=classpath:io/reactorraft/sql/schema-h2.sql")
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(TestDatabase::awaitGroup);
    }

    @Test
    void aTableInTheSchemaOfTheMigrationsIsExplained() {
        assertRefused(
                database.over("jdbc").withPropertyValues(MODE + "never", "spring.flyway.default-schema=shop"),
                "not found in the schema PUBLIC",
                "the schema that spring.flyway.default-schema names");
    }

    @Test
    void aMissingRightFailsTheStart() {
        database.sql.execute("runscript from 'classpath:io/reactorraft/sql/schema-h2.sql'");
        database.sql.execute("create user reader password ''; grant select on reactor_raft to reader");
        assertRefused(
                database.over("jdbc")
                        .withPropertyValues(
                                "spring.datasource.url=" + database.jdbcUrl.replaceFirst(";.*", ""),
                                "spring.datasource.username=reader"),
                "reactor_raft",
                "grant ");
    }

    @Test
    void aServerGetsTheTableOnlyOnRequest() {
        SqlGroupStore real = new JdbcGroupStore(database.plain);
        SqlGroupStore server = mock(SqlGroupStore.class, AdditionalAnswers.delegatesTo(real));
        when(server.isEmbedded()).thenReturn(Mono.just(false));
        StepVerifier.create(new TableSetup(server, DatabaseProperties.Initialization.EMBEDDED, PRODUCTION, "")
                        .firstAttempt())
                .expectError(InvalidRaftPropertyException.class)
                .verify(Soon.LIMIT);
        new TableSetup(server, DatabaseProperties.Initialization.ALWAYS, PRODUCTION, "")
                .firstAttempt()
                .then(real.close())
                .block(Soon.LIMIT);
        assertThat(database.groups()).isEmpty();
    }

    @Test
    @Tag("slow")
    void aDatabaseThatIsNotDurableFailsTheStartUnlessTheLossIsAccepted() {
        SqlGroupStore real = new JdbcGroupStore(database.plain);
        SqlGroupStore server = mock(SqlGroupStore.class, AdditionalAnswers.delegatesTo(real));
        when(server.whyNotDurable()).thenReturn(Mono.just("Set fsync=on"));
        ApplicationContextRunner application = TestDatabase.APPLICATION.withBean(SqlGroupStore.class, () -> server);

        assertRefused(application, "Set fsync=on", "state-may-be-lost=true");
        application
                .withPropertyValues("reactor-raft.discovery.state-may-be-lost=true")
                .run(TestDatabase::awaitGroup);
        real.close().block(Soon.LIMIT);
    }

    @Test
    @Tag("slow")
    void aRenamedApplicationIsRefusedUntilItSaysWhichGroupItMeans() {
        ApplicationContextRunner renamed =
                database.over("jdbc").withPropertyValues("spring.application.name=box-office");
        database.over("jdbc")
                .withPropertyValues("spring.application.name=theatre")
                .run(TestDatabase::awaitGroup);

        renamed.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContainingAll("'box-office/default' would begin a new and empty group", "theatre/default"));
        assertThat(database.groups()).containsExactly("theatre/default");

        renamed.withPropertyValues("reactor-raft.cluster-id=box-office").run(TestDatabase::awaitGroup);
        renamed.run(TestDatabase::awaitGroup); // now it has a record of its own
    }

    @Test
    void aSilentDatabaseHoldsTheStartUpForOneAttempt() {
        SqlGroupStore silent = mock(SqlGroupStore.class);
        when(silent.isEmbedded()).thenReturn(Mono.never());
        TableSetup setup = new TableSetup(silent, DatabaseProperties.Initialization.ALWAYS, PRODUCTION, "");
        StepVerifier.withVirtualTime(setup::firstAttempt)
                .expectSubscription()
                .expectNoEvent(TableSetup.MAX_ATTEMPT)
                .expectComplete()
                .verify(Soon.LIMIT);
        setup.end();
    }

    record TakesALock(Coordination raft) implements InitializingBean {
        @Override
        public void afterPropertiesSet() {
            raft.lock("start").hold(Mono.just(1)).block(Soon.LIMIT);
        }
    }

    record MigratesUnderALock(Coordination raft) implements FlywayMigrationStrategy {
        @Override
        public void migrate(Flyway flyway) {
            Lock lock = raft.lock("migration").blocking();
            lock.lock();
            try {
                flyway.migrate();
            } finally {
                lock.unlock();
            }
        }
    }

    private ApplicationContextRunner withFlyway() {
        return database.over("jdbc")
                .withConfiguration(AutoConfigurations.of(FlywayAutoConfiguration.class))
                .withPropertyValues("spring.datasource.hikari.maximum-pool-size=3");
    }

    /** Flyway refuses a schema that has a table and no history. */
    @Test
    @Tag("slow")
    void flywayComesFirstEvenIfABeanWaitsForTheGroupAndLaterMigrationsMayTakeALock() throws Exception {
        withFlyway().withBean(TakesALock.class).run(context -> awaitGroup(context));
        withFlyway().withBean(MigratesUnderALock.class).run(context -> awaitGroup(context));
    }
}
