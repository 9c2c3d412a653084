package io.reactorraft.spring.boot.internal.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An H2 database in memory that outlasts its applications. */
final class TestDatabase {
    static final ApplicationContextRunner UNNAMED = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class))
            .withPropertyValues("reactor-raft.discovery.database=true");

    /** For a test that brings an H2 database as a bean of its own. */
    static final ApplicationContextRunner APPLICATION = UNNAMED.withPropertyValues(
            "spring.application.name=default",
            "spring.datasource.url=jdbc:h2:mem:",
            "spring.r2dbc.url=r2dbc:h2:mem:///own");

    private final String name = UUID.randomUUID().toString();
    final String jdbcUrl = "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1";
    final String r2dbcUrl = "r2dbc:h2:mem://sa@/" + name + "?options=DB_CLOSE_DELAY=-1";
    final DataSource plain = new DriverManagerDataSource(jdbcUrl, "sa", "");
    final JdbcTemplate sql = new JdbcTemplate(plain);

    /** With Spring Boot's pool, of one connection. */
    ApplicationContextRunner over(String api) {
        return api.equals("jdbc")
                ? APPLICATION
                        .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class))
                        .withPropertyValues(
                                "spring.datasource.url=" + jdbcUrl, "spring.datasource.hikari.maximum-pool-size=1")
                : APPLICATION
                        .withConfiguration(AutoConfigurations.of(R2dbcAutoConfiguration.class))
                        .withPropertyValues(
                                "spring.r2dbc.url=" + r2dbcUrl,
                                "spring.r2dbc.pool.max-size=1",
                                "spring.r2dbc.pool.initial-size=1");
    }

    List<String> groups() {
        return sql.queryForList("select distinct group_name from reactor_raft", String.class);
    }

    static SelfManagedGroup awaitGroup(ApplicationContext context) {
        RaftNode<?, ?> node = context.getBean(RaftNode.class);
        node.ready().block(Soon.LIMIT);
        return node.selfManaged().orElseThrow();
    }

    static void assertRefused(ApplicationContextRunner application, String reason, String action) {
        application.run(context -> {
            Throwable cause = context.getStartupFailure();
            while (cause != null && !(cause instanceof InvalidRaftPropertyException)) {
                cause = cause.getCause();
            }
            assertThat(cause).as("%s", context).isInstanceOfSatisfying(InvalidRaftPropertyException.class, refused -> {
                assertThat(refused.getMessage()).contains(reason);
                assertThat(refused.action()).containsIgnoringCase(action);
            });
        });
    }
}
