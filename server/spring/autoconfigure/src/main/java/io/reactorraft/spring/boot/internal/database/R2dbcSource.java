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

/**
 * Creates the group's store from the application's {@link ConnectionFactory}, for {@link ApplicationStore}. The store
 * keeps one connection, which must not join a transaction of the application and should not wait for an exhausted pool.
 * So this class unwraps the pool and the known proxies. It refuses a factory that is {@link Unfit}, and opens no
 * connection itself.
 */
final class R2dbcSource {
    private static final Logger LOG = LoggerFactory.getLogger(R2dbcSource.class);
    private static final String SPRING = "org.springframework.r2dbc.connection.";
    private static final String OPTIONS = "org.springframework.boot.r2dbc.OptionsCapableConnectionFactory";
    private static final String POOL = "io.r2dbc.pool.ConnectionPool";

    /** The wrappers that are safe to bypass. Any other wrapper may set the user or the schema, and is kept. */
    private static final List<String> BYPASSED_WRAPPERS = List.of(
            POOL,
            SPRING + "TransactionAwareConnectionFactoryProxy",
            OPTIONS,
            "io.r2dbc.proxy.callback.ProxyConfigHolder");

    private R2dbcSource() {}

    /** Creates the store. The bean is passed as an object, so that the caller can be loaded without R2DBC. */
    static GroupStore store(String name, Object bean) {
        ConnectionFactory factory = (ConnectionFactory) bean;
        return new R2dbcGroupStore(of(name, factory), DatabaseChoice.isPresent(OPTIONS) ? Options.host(factory) : null);
    }

    /** Returns the factory from which the store should connect. The bean's name is used only in messages. */
    static ConnectionFactory of(String name, ConnectionFactory bean) {
        ConnectionFactory inner = unwrapped(bean);
        if (inner != null && BYPASSED_WRAPPERS.stream().anyMatch(type -> is(bean, type))) {
            return of(name, inner);
        }
        // This factory is used as it is, so every layer inside it must be suitable too.
        for (ConnectionFactory layer = bean; layer != null; layer = unwrapped(layer)) {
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

    private static @Nullable ConnectionFactory unwrapped(ConnectionFactory factory) {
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

    /**
     * Reads Spring Boot's connection options. This is a separate class, because Spring Boot keeps the options in a
     * module that an application may lack.
     */
    private static final class Options {
        /** Returns the first host of the factory's URL, or null if the host is unknown. */
        static @Nullable String host(ConnectionFactory factory) {
            OptionsCapableConnectionFactory made = OptionsCapableConnectionFactory.unwrapFrom(factory);
            Object hosts = made == null ? null : made.getOptions().getValue(ConnectionFactoryOptions.HOST);
            return hosts == null ? null : hosts.toString().replaceFirst("(:\\d+)?,.*", "");
        }
    }

    /** Reads the size of a pool. This is a separate class, so that it is loaded only if r2dbc-pool is present. */
    private static final class Pools {
        static boolean hasOneConnection(ConnectionFactory pool) {
            return ((ConnectionPool) pool)
                    .getMetrics()
                    .filter(size -> size.getMaxAllocatedSize() == 1)
                    .isPresent();
        }
    }
}
