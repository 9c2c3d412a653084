package io.reactorraft.sql;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.DriverDataSource;
import io.r2dbc.pool.ConnectionPool;
import io.r2dbc.pool.ConnectionPoolConfiguration;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.ConnectionFactoryOptions;
import io.r2dbc.spi.IsolationLevel;
import java.util.Properties;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Makes stores of either kind. */
enum Api {
    JDBC {
        @Override
        SqlGroupStore unpooled(Database database) {
            return new JdbcGroupStore(new DriverDataSource(
                    database.jdbcUrl(), null, new Properties(), database.user(), database.password()));
        }

        @Override
        Pool pool(Database database, IsolationLevel isolation, int size) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(database.jdbcUrl());
            pool.setUsername(database.user());
            pool.setPassword(database.password());
            pool.setMaximumPoolSize(size);
            pool.setMinimumIdle(size == 1 ? 1 : 0);
            pool.setAutoCommit(false);
            pool.setTransactionIsolation("TRANSACTION_" + isolation.asSql().replace(' ', '_'));
            Mono<Boolean> borrow = Mono.fromCallable(() -> {
                try (var connection = pool.getConnection()) {
                    return connection.getAutoCommit();
                }
            });
            return new Pool(new JdbcGroupStore(pool), borrow.subscribeOn(Schedulers.boundedElastic()), pool::close);
        }
    },
    R2DBC {
        @Override
        SqlGroupStore unpooled(Database database) {
            return new R2dbcGroupStore(factory(database));
        }

        @Override
        Pool pool(Database database, IsolationLevel isolation, int size) {
            ConnectionFactory driver = factory(database);
            ConnectionFactory configured = new ConnectionFactory() {
                @Override
                public Mono<io.r2dbc.spi.Connection> create() {
                    return Mono.<io.r2dbc.spi.Connection>from(driver.create())
                            // H2's driver would turn off the locks of the whole database.
                            .delayUntil(connection -> database.dialect() == Dialect.H2
                                    ? Mono.empty()
                                    : connection.setTransactionIsolationLevel(isolation))
                            .delayUntil(connection -> connection.setAutoCommit(false));
                }

                @Override
                public io.r2dbc.spi.ConnectionFactoryMetadata getMetadata() {
                    return driver.getMetadata();
                }
            };
            ConnectionPool pool = new ConnectionPool(ConnectionPoolConfiguration.builder(configured)
                    .initialSize(0)
                    .maxSize(size)
                    .build());
            Mono<Boolean> borrow = Mono.usingWhen(
                    pool.create(),
                    connection -> Mono.just(connection.isAutoCommit()),
                    connection -> connection.close());
            return new Pool(new R2dbcGroupStore(pool), borrow, pool::dispose);
        }
    };

    abstract SqlGroupStore unpooled(Database database);

    /** A pool of connections without auto-commit. */
    abstract Pool pool(Database database, IsolationLevel isolation, int size);

    private static ConnectionFactory factory(Database database) {
        return ConnectionFactories.get(ConnectionFactoryOptions.parse(database.r2dbcUrl())
                .mutate()
                .option(ConnectionFactoryOptions.USER, database.user())
                .option(ConnectionFactoryOptions.PASSWORD, database.password())
                .build());
    }

    /** {@code borrow} takes a connection as the application would, and tells whether it has auto-commit. */
    record Pool(SqlGroupStore store, Mono<Boolean> borrow, Runnable close) {}
}
