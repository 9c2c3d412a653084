package io.reactorraft.spring.boot.internal.database;

import static io.reactorraft.spring.boot.internal.database.TestDatabase.APPLICATION;
import static io.reactorraft.spring.boot.internal.database.TestDatabase.awaitGroup;
import static org.assertj.core.api.Assertions.assertThat;

import io.r2dbc.spi.ConnectionFactory;
import io.reactorraft.Codec;
import io.reactorraft.Consistency;
import io.reactorraft.GroupBegan;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.spring.LeadershipGranted;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.RaftLockProvider;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.form.Runner;
import io.reactorraft.spring.boot.internal.form.TestWithoutGroup;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Applications that have the one property, from their start to their stop. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class GroupInDatabaseTest {
    private final TestDatabase database = new TestDatabase();

    private static SharedMap<String> map(ApplicationContext context) {
        return context.getBean(Coordination.class).map("stock", Codec.utf8());
    }

    private static HealthReport health(ApplicationContext context) {
        return context.getBean(Runner.class).health();
    }

    private static void assertStateOutlasts(ApplicationContextRunner application) {
        application.run(context -> {
            awaitGroup(context);
            map(context).put("nails", "7").block(Soon.LIMIT);
        });
        application.run(context -> {
            assertThat(awaitGroup(context).groups().map(GroupBegan::origin).blockFirst(Soon.LIMIT))
                    .isEqualTo(GroupBegan.Origin.SAVED);
            assertThat(map(context).get("nails").map(entry -> entry.value()).block(Soon.LIMIT))
                    .isEqualTo("7");
            Soon.until("it is up", () -> health(context).status() == HealthReport.Status.UP);
            // The time of the saved state comes with a report of the leader, which may follow the start.
            Soon.until(
                    "it shows the saved state",
                    () -> health(context).details().toString().contains("savedAt="));
            assertThat(health(context).details().toString()).contains("hasLease=true");
        });
    }

    record ExhaustsThePool(ObjectProvider<DataSource> jdbc, ObjectProvider<ConnectionFactory> r2dbc)
            implements InitializingBean {
        @Override
        public void afterPropertiesSet() throws SQLException {
            for (DataSource pool : jdbc) {
                assertThat(pool.getConnection().isValid(0)).isTrue();
            }
            r2dbc.forEach(pool -> Mono.from(pool.create()).block(Soon.LIMIT));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "r2dbc"})
    void theStateOutlastsAnApplicationWhosePoolIsExhausted(String api) {
        assertStateOutlasts(database.over(api).withBean(ExhaustsThePool.class));
    }

    record Stock(Table<String, Integer> items) {
        Stock(Tables tables) {
            this(tables.table("stock", String.class, Integer.class));
        }
    }

    @Test
    void tablesOutlastTheApplication() {
        ApplicationContextRunner application = database.over("jdbc")
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(Stock.class, () -> new Stock(context.getBean(Tables.class))));
        application.run(
                context -> context.getBean(Stock.class).items().put("nails", 7).block(Soon.LIMIT));
        application.run(context -> assertThat(
                        context.getBean(Stock.class).items().get("nails").block(Soon.LIMIT))
                .isEqualTo(7));
    }

    /** The linearizable read spends ten seconds after the lease has ended, so the last stale read comes well after that end. */
    @Test
    void staleReadsOfTablesOutlastTheLease() {
        SwitchedSource source = new SwitchedSource(database.plain);
        APPLICATION
                .withBean(DataSource.class, () -> source)
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(Stock.class, () -> new Stock(context.getBean(Tables.class))))
                .run(context -> {
                    Table<String, Integer> items = context.getBean(Stock.class).items();
                    Mono<Integer> stale = context.getBean(Tables.class)
                            .read(
                                    Consistency.STALE,
                                    view -> view.get(items, "nails").orElseThrow());
                    items.put("nails", 7).block(Soon.LIMIT);

                    source.goAway();
                    StepVerifier.create(stale).expectNext(7).expectComplete().verify(Soon.LIMIT);
                    Soon.until(
                            "the lease has ended",
                            () -> health(context).details().toString().contains("hasLease=false"));
                    StepVerifier.create(Flux.mergeDelayError(1, items.get("nails"), stale))
                            .expectNext(7)
                            .expectError(RaftException.class)
                            .verify(Soon.LIMIT);
                    StepVerifier.create(stale).expectNext(7).expectComplete().verify(Soon.LIMIT);
                    source.isAway = false;
                });
    }

    @Test
    void aDatabaseThatEndsWithItsBeanOutlastsTheNode() {
        class Embedded extends SwitchedSource implements AutoCloseable {
            Embedded() {
                super(database.plain);
            }

            @Override
            public void close() throws SQLException {
                goAway();
            }
        }
        assertStateOutlasts(APPLICATION.withBean("embedded", Embedded.class, Embedded::new));
    }

    @Test
    void instancesOnOneMachineFormOneGroupAndLeaveNoConnection() {
        database.over("jdbc").run(first -> {
            awaitGroup(first);
            map(first).put("nails", "7").block(Soon.LIMIT);
            database.over("jdbc").run(second -> {
                awaitGroup(second);
                assertThat(map(second).get("nails").map(entry -> entry.value()).block(Soon.LIMIT))
                        .isEqualTo("7");
            });
        });
        assertThat(database.sql.queryForObject("select count(*) from information_schema.sessions", Integer.class))
                .isOne();
    }

    @Test
    void eachContextOfATestLeadsAndLeavesNoRows(CapturedOutput log) {
        ApplicationContextRunner test = database.over("jdbc")
                .withPropertyValues("reactor-raft.discovery.port=7311", "reactor-raft.address=127.0.0.1:7311")
                .withInitializer(context -> TestWithoutGroup.addTo(context.getBeanFactory()));
        test.run(cached -> test.run(next -> {
            Soon.until(
                    "both lead",
                    () -> cached.getBean(RaftLeadership.class).isLeader()
                            && next.getBean(RaftLeadership.class).isLeader());
            assertThat(database.groups()).hasSize(2);
            assertThat(awaitGroup(next).status().address())
                    .startsWith("127.0.0.1:")
                    .doesNotEndWith(":7311");
        }));
        assertThat(database.groups()).isEmpty();
        assertThat(log).doesNotContain("meets in an embedded database");
    }

    @Test
    void aTestWhoseDatabaseHasStoppedFirstSavesNothing(CapturedOutput log) {
        SwitchedSource source = new SwitchedSource(database.plain);
        APPLICATION
                .withBean(DataSource.class, () -> source)
                .withInitializer(context -> TestWithoutGroup.addTo(context.getBeanFactory()))
                .run(context -> {
                    awaitGroup(context);
                    map(context).put("nails", "7").block(Soon.LIMIT);
                    source.goAway();
                });

        assertThat(log).doesNotContain("cannot save its state");
    }

    @Test
    void shedLockNeedsNoWarning(CapturedOutput log) {
        database.over("jdbc").withBean(RaftLockProvider.class).run(context -> {
            awaitGroup(context);
            context.getBean(RaftLockProvider.class)
                    .lock(new LockConfiguration(Instant.now(), "report", Duration.ofMinutes(1), Duration.ZERO))
                    .orElseThrow()
                    .unlock();
        });

        assertThat(log).doesNotContain("ShedLock");
    }

    @Test
    void anApplicationWithoutANameDoesNotStart() {
        TestDatabase.assertRefused(
                TestDatabase.UNNAMED.withBean(DataSource.class, () -> database.plain),
                "all unnamed applications",
                "reactor-raft.cluster-id=default");
    }

    @ParameterizedTest
    @ValueSource(classes = {DataSourceAutoConfiguration.class, R2dbcAutoConfiguration.class})
    void anApplicationWithoutADatabaseUrlDoesNotStart(Class<?> configuration) {
        TestDatabase.assertRefused(
                TestDatabase.UNNAMED
                        .withPropertyValues("spring.application.name=orders")
                        .withConfiguration(AutoConfigurations.of(configuration)),
                "every instance would lead",
                "spring.datasource.url or spring.r2dbc.url");
    }

    @Test
    void aStartWithoutTheDatabaseWaitsAndMakesTheTableLater() throws SQLException {
        SwitchedSource source = new SwitchedSource(database.plain);
        source.goAway();
        APPLICATION.withBean(DataSource.class, () -> source).run(context -> {
            awaitReason(context, HealthReport.Status.OUT_OF_SERVICE); // it is not ready yet
            source.isAway = false;
            awaitGroup(context);
        });
    }

    @Test
    @FullCampaign
    void leadershipEndsInAnOutageAndReturnsInTheSameTerm() {
        SwitchedSource source = new SwitchedSource(database.plain);
        List<LeadershipGranted> grants = new CopyOnWriteArrayList<>();
        ApplicationListener<?> listener = event -> {
            if (event instanceof PayloadApplicationEvent<?> wrapped
                    && wrapped.getPayload() instanceof LeadershipGranted grant) {
                grants.add(grant);
            }
        };
        APPLICATION
                .withBean(DataSource.class, () -> source)
                .withInitializer(context -> context.addApplicationListener(listener))
                .run(context -> {
                    Soon.until("it leads", () -> grants.size() == 1);
                    source.goAway();
                    awaitReason(context, HealthReport.Status.WAITING);
                    Soon.until(
                            "it leads no longer",
                            () -> !context.getBean(RaftLeadership.class).isLeader());
                    source.isAway = false;
                    Soon.until("it leads again", () -> grants.size() == 2);
                    assertThat(grants.get(1)).isEqualTo(grants.get(0));
                });
    }

    private static void awaitReason(ApplicationContext context, HealthReport.Status status) throws Exception {
        Soon.until("health is " + status + ", and says why", () -> {
            HealthReport health = health(context);
            return health.status() == status
                    && String.valueOf(health.details().get("reason")).contains("switched off");
        });
    }

    static class SwitchedSource extends DelegatingDataSource {
        private final List<Connection> given = new CopyOnWriteArrayList<>();
        volatile boolean isAway;

        SwitchedSource(DataSource target) {
            super(target);
        }

        void goAway() throws SQLException {
            isAway = true;
            for (Connection connection : given) {
                connection.close();
            }
        }

        @Override
        public Connection getConnection() throws SQLException {
            if (isAway) {
                throw new SQLException("switched off", "08001");
            }
            Connection connection = super.getConnection();
            given.add(connection);
            return connection;
        }
    }
}
