package io.reactorraft.spring.boot.internal.database;

import io.r2dbc.pool.ConnectionPool;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.ConnectionFactoryOptions;
import io.r2dbc.spi.Wrapped;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.sql.R2dbcGroupStore;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.r2dbc.OptionsCapableConnectionFactory;
import org.springframework.util.ClassUtils;

/** Finds the way to the database behind a {@link ConnectionFactory}: past transactions and the pool. Opens nothing. */
final class R2dbcSource {
    private static final Logger LOG = LoggerFactory.getLogger(R2dbcSource.class);
    private static final String SPRING = "org.springframework.r2dbc.connection.";
    private static final String OPTIONS = "org.springframework.boot.r2dbc.OptionsCapableConnectionFactory";
    private static final String POOL = "io.r2dbc.pool.ConnectionPool";

    /** Any other wrapper may set the user or the schema, so it is not passed by. */
    private static final List<String> PASSED_BY = List.of(
            POOL,
            SPRING + "TransactionAwareConnectionFactoryProxy",
            OPTIONS,
            "io.r2dbc.proxy.callback.ProxyConfigHolder");

    private R2dbcSource() {}

    static GroupStore store(String name, Object bean) {
        ConnectionFactory factory = (ConnectionFactory) bean;
        return new R2dbcGroupStore(of(name, factory), DatabaseChoice.isPresent(OPTIONS) ? Options.host(factory) : null);
    }

    static ConnectionFactory of(String name, ConnectionFactory bean) {
        ConnectionFactory inner = inside(bean);
        if (inner != null && PASSED_BY.stream().anyMatch(type -> is(bean, type))) {
            return of(name, inner);
        }
        for (ConnectionFactory layer = bean; layer != null; layer = inside(layer)) {
            if (is(layer, SPRING + "lookup.AbstractRoutingConnectionFactory")) {
                throw Unfit.ROUTES.refusalOf(name);
            }
            if (is(layer, SPRING + "SingleConnectionFactory") || (is(layer, POOL) && Pools.hasOneConnection(layer))) {
                throw Unfit.HAS_ONE_CONNECTION.refusalOf(name);
            }
            if (is(layer, POOL)) {
                LOG.warn(
                        "The group keeps one connection of the pool '{}', since it knows no way past a {}. A reconnect waits for the"
                                + " pool. To avoid that, define a bean of type GroupStore: new R2dbcGroupStore(ConnectionFactories.get(url))",
                        name,
                        bean.getClass().getName());
            }
        }
        return bean;
    }

    private static @Nullable ConnectionFactory inside(ConnectionFactory factory) {
        return factory instanceof Wrapped<?> wrapper
                        && wrapper.unwrap() instanceof ConnectionFactory inner
                        && !inner.equals(factory)
                ? inner
                : null;
    }

    private static boolean is(ConnectionFactory factory, String type) {
        return DatabaseChoice.isPresent(type)
                && ClassUtils.resolveClassName(type, R2dbcSource.class.getClassLoader())
                        .isInstance(factory);
    }

    /** A class of its own, since Spring Boot 4 has the options in a module that an application may lack. */
    private static final class Options {
        /** The first, if the URL names several. */
        static @Nullable String host(ConnectionFactory factory) {
            OptionsCapableConnectionFactory made = OptionsCapableConnectionFactory.unwrapFrom(factory);
            Object hosts = made == null ? null : made.getOptions().getValue(ConnectionFactoryOptions.HOST);
            return hosts == null ? null : hosts.toString().replaceFirst("(:\\d+)?,.*", "");
        }
    }

    /** A class of its own, since an application may lack the pool. */
    private static final class Pools {
        static boolean hasOneConnection(ConnectionFactory pool) {
            return ((ConnectionPool) pool)
                    .getMetrics()
                    .filter(size -> size.getMaxAllocatedSize() == 1)
                    .isPresent();
        }
    }
}
