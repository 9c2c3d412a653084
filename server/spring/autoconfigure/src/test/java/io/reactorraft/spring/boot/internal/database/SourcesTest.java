package io.reactorraft.spring.boot.internal.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.r2dbc.pool.ConnectionPool;
import io.r2dbc.pool.ConnectionPoolConfiguration;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;
import org.springframework.r2dbc.connection.DelegatingConnectionFactory;
import org.springframework.r2dbc.connection.TransactionAwareConnectionFactoryProxy;
import org.springframework.r2dbc.connection.lookup.AbstractRoutingConnectionFactory;
import reactor.core.publisher.Mono;

/** The way past pools and proxies. */
class SourcesTest {
    private final TestDatabase database = new TestDatabase();
    private final HikariDataSource pool = new HikariDataSource();

    @BeforeEach
    void configureThePool() {
        pool.setJdbcUrl(database.jdbcUrl);
        pool.setUsername("sa");
        pool.setPassword("");
        pool.setMaximumPoolSize(1);
    }

    @AfterEach
    void closeThePool() {
        pool.close();
    }

    @Test
    void connectionsHaveTheSettingsOfThePoolAndDoNotStartIt() {
        database.sql.execute("create schema shop");
        pool.setSchema("SHOP");
        pool.setConnectionInitSql("set @stage = 'test'");
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy();
        lazy.setTargetDataSource(pool);
        JdbcTemplate own = new JdbcTemplate(JdbcSource.of("pool", new TransactionAwareDataSourceProxy(lazy)));
        assertThat(own.queryForObject("select current_schema || @stage", String.class))
                .isEqualTo("SHOPtest");
        assertThat(pool.isRunning()).isFalse();
    }

    @Test
    void aRotatedPasswordCounts() {
        JdbcTemplate own = new JdbcTemplate(JdbcSource.of("pool", pool));
        own.execute("alter user sa set password 'next'");
        pool.getHikariConfigMXBean().setPassword("next");
        assertThat(own.queryForObject("select 1", Integer.class)).isOne();
    }

    @Test
    void aPoolMayNameTheDataSourceOfItsDriver() {
        pool.setJdbcUrl(null);
        pool.setDataSourceClassName("org.h2.jdbcx.JdbcDataSource");
        pool.addDataSourceProperty("url", database.jdbcUrl);
        assertThat(new JdbcTemplate(JdbcSource.of("pool", pool)).queryForObject("select 1", Integer.class))
                .isOne();
        assertThat(pool.isRunning()).isFalse();
    }

    @Test
    void anUnknownWrapperIsNotPassedByAndMustSpareAConnection() {
        DataSource wrapper = new DelegatingDataSource(pool);
        assertThatThrownBy(() -> JdbcSource.of("pool", wrapper)).hasMessageContaining("'pool' has only one connection");
        pool.setMaximumPoolSize(2);
        assertThat(JdbcSource.of("pool", wrapper)).isSameAs(wrapper);
    }

    @Test
    void aReadOnlyOrRoutingSourceIsRefused() {
        pool.setReadOnly(true);
        assertThatThrownBy(() -> JdbcSource.of("pool", pool)).hasMessageContaining("is read-only");
        DataSource routing = new TransactionAwareDataSourceProxy(new IsolationLevelDataSourceRouter());
        assertThatThrownBy(() -> JdbcSource.of("tenants", routing)).hasMessageContaining("'tenants' routes");
        ConnectionFactory reactive = new AbstractRoutingConnectionFactory() {
            @Override
            protected Mono<Object> determineCurrentLookupKey() {
                return Mono.empty();
            }
        };
        assertThatThrownBy(() -> R2dbcSource.of("tenants", reactive)).hasMessageContaining("'tenants' routes");
    }

    @Test
    void aReactivePoolIsPassedByUnlessAnUnknownWrapperHasIt() {
        ConnectionFactory driver = ConnectionFactories.get(database.r2dbcUrl);
        ConnectionPool reactive = new ConnectionPool(ConnectionPoolConfiguration.builder(driver)
                .initialSize(0)
                .maxSize(1)
                .build());
        assertThat(R2dbcSource.of("pool", new TransactionAwareConnectionFactoryProxy(reactive)))
                .isSameAs(driver);
        assertThatThrownBy(() -> R2dbcSource.of("pool", new DelegatingConnectionFactory(reactive)))
                .hasMessageContaining("has only one connection");
        reactive.dispose();
    }

    @Test
    void aLoginOutsideOfHikariHasThePoolsTimeout() throws SQLException {
        JdbcDataSource driver = new JdbcDataSource();
        driver.setURL("jdbc:h2:mem:login");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(driver);
            pool.setConnectionTimeout(7_000);

            JdbcSource.of("pool", pool).getConnection().close();
        }

        assertThat(driver.getLoginTimeout()).isEqualTo(7);
    }
}
