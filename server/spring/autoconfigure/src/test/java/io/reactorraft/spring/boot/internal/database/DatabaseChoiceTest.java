package io.reactorraft.spring.boot.internal.database;

import static io.reactorraft.spring.boot.internal.database.TestDatabase.APPLICATION;
import static io.reactorraft.spring.boot.internal.database.TestDatabase.assertRefused;
import static io.reactorraft.spring.boot.internal.database.TestDatabase.awaitGroup;
import static org.assertj.core.api.Assertions.assertThat;

import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spring.boot.RaftClientAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** In which bean the group meets, and what the property may not be mixed with. */
@Tag("slow")
class DatabaseChoiceTest {
    private final TestDatabase orders = new TestDatabase();
    private final TestDatabase reports = new TestDatabase();
    private final ApplicationContextRunner withReports =
            APPLICATION.withBean("reports", DataSource.class, () -> reports.plain);

    private void assertMeetsInOrders(ApplicationContextRunner application) {
        application.run(TestDatabase::awaitGroup);
        assertThat(orders.groups()).hasSize(1);
    }

    @Test
    void anApplicationWithoutADatabaseIsToldWhatToAdd() {
        assertRefused(APPLICATION, "has no bean of type DataSource", "spring.datasource.url");
    }

    @Test
    void severalDataSourcesAreRefusedUnlessOneIsPrimary() {
        assertRefused(
                withReports.withBean("orders", DataSource.class, () -> orders.plain),
                "[reports, orders]",
                "database-bean");
        assertMeetsInOrders(
                withReports.withBean("orders", DataSource.class, () -> orders.plain, bean -> bean.setPrimary(true)));
    }

    @Test
    void betweenJdbcAndR2dbcThePropertyChooses() {
        ApplicationContextRunner both =
                withReports.withBean("orders", ConnectionFactory.class, () -> ConnectionFactories.get(orders.r2dbcUrl));
        assertRefused(both, "[orders, reports]", "database-bean");
        assertMeetsInOrders(both.withPropertyValues(DatabaseProperties.BEAN + "=orders"));
    }

    @Test
    void aStoreOfTheApplicationWinsAndHasItsName() {
        GroupStore store = new InMemoryGroupStore();
        withReports
                .withBean(GroupStore.class, () -> store)
                .withPropertyValues("spring.application.name=shop")
                .run(context -> {
                    awaitGroup(context);
                    assertThat(store.names("shop/default").collectList().block(Soon.LIMIT))
                            .contains("group");
                });
    }

    @Test
    void aPortThatIsSetCounts() {
        int port = FreePorts.one();
        withReports
                .withPropertyValues("reactor-raft.discovery.port=" + port)
                .run(context ->
                        assertThat(awaitGroup(context).status().address()).endsWith(":" + port));
    }

    @ParameterizedTest
    @CsvSource({
        "discovery.name=localhost, discovery.name chooses another discovery, Remove one of the two",
        "discovery.settle=40s, has no settle time, Remove reactor-raft.discovery.settle",
        "discovery.port=70001, got 70001, Change reactor-raft.discovery.port",
        "discovery.database-bean=report, there are [reports], Correct reactor-raft.discovery.database-bean",
        "id=n1, reactor-raft.discovery.database chooses, Remove reactor-raft.id"
    })
    void aPropertyThatDoesNotFitIsNamed(String line, String reason, String action) {
        assertRefused(withReports.withPropertyValues("reactor-raft." + line), reason, action);
    }

    @Test
    void aClientOfServersMeetsInNoDatabase() {
        assertRefused(
                withReports
                        .withConfiguration(AutoConfigurations.of(RaftClientAutoConfiguration.class))
                        .withPropertyValues(
                                "reactor-raft.servers=127.0.0.1:" + FreePorts.one(), "spring.application.name=shop"),
                "reactor-raft.discovery.database: is for an application with a node",
                "Remove");
    }

    @Test
    void aGroupOfOneNeedsNoDatabase() {
        APPLICATION
                .withPropertyValues("reactor-raft.standalone=true")
                .run(context -> assertThat(awaitGroup(context).store()).isEmpty());
    }
}
