package io.reactorraft.spring.boot.internal.database;

import com.zaxxer.hikari.HikariDataSource;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.sql.JdbcGroupStore;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/**
 * Creates the group's store from the application's {@link DataSource}, for {@link ApplicationStore}. The store keeps
 * one connection, which must not join a transaction of the application and should not wait for an exhausted pool. So
 * this class unwraps Spring's lazy and transaction-aware proxies, and bypasses a Hikari pool with
 * {@link UnpooledHikari}. It refuses a data source that is {@link Unfit}, and opens no connection itself.
 */
final class JdbcSource {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcSource.class);

    /** The names of the property for the maximum pool size in Hikari, Tomcat, DBCP and Oracle's pool. */
    private static final List<String> POOL_SIZES = List.of("maximumPoolSize", "maxActive", "maxTotal", "maxPoolSize");

    private JdbcSource() {}

    static GroupStore store(String name, DataSource bean) {
        return new JdbcGroupStore(of(name, bean));
    }

    /** Returns the data source from which the store should connect. The bean's name is used only in messages. */
    static DataSource of(String name, DataSource bean) {
        if (!DatabaseChoice.isPresent("org.springframework.jdbc.datasource.DelegatingDataSource")) {
            return checkedAsIs(name, bean);
        }
        DataSource source = SpringProxies.behind(name, bean);
        DataSource unpooled = hasHikari() ? UnpooledHikari.of(name, source) : null;
        return unpooled == null ? checkedAsIs(name, source) : unpooled;
    }

    private static boolean hasHikari() {
        return DatabaseChoice.isPresent("com.zaxxer.hikari.HikariDataSource");
    }

    /**
     * Returns the data source unchanged, because an unknown wrapper may set the user or the schema and must not be
     * bypassed. The store will then keep a pooled connection, so a pool of one is refused, and other pools get a
     * warning.
     */
    private static DataSource checkedAsIs(String name, DataSource source) {
        Object inner = hasHikari() ? unwrapped(source, HikariDataSource.class) : null;
        BeanWrapper pool = new BeanWrapperImpl(inner == null ? source : inner);
        if (POOL_SIZES.stream().anyMatch(size -> number(pool, size) == 1)) {
            throw Unfit.HAS_ONE_CONNECTION.refusalOf(name);
        }
        if (POOL_SIZES.stream().anyMatch(pool::isReadableProperty)) {
            LOG.warn(
                    "The group keeps one connection of the pool '{}', since it knows no way past a {}. Leak detection may report that"
                            + " connection, and a reconnect waits for the pool. To avoid both, define a bean of type GroupStore:"
                            + " new JdbcGroupStore(new DriverManagerDataSource(url, user, password))",
                    name,
                    source.getClass().getName());
        }
        return source;
    }

    private static long number(BeanWrapper pool, String property) {
        return pool.isReadableProperty(property) && pool.getPropertyValue(property) instanceof Number value
                ? value.longValue()
                : 0;
    }

    private static @Nullable Object unwrapped(DataSource source, Class<?> type) {
        try {
            return source.isWrapperFor(type) ? source.unwrap(type) : null;
        } catch (SQLException | UnsupportedOperationException hidden) {
            return null;
        }
    }

    /** Unwraps Spring's proxies. This is a separate class, so that it is loaded only if Spring JDBC is present. */
    private static final class SpringProxies {
        static DataSource behind(String name, DataSource source) {
            if (unwrapped(source, AbstractRoutingDataSource.class) != null) {
                throw Unfit.ROUTES.refusalOf(name);
            }
            if (unwrapped(source, SingleConnectionDataSource.class) != null) {
                throw Unfit.HAS_ONE_CONNECTION.refusalOf(name);
            }
            boolean isProxy = source instanceof LazyConnectionDataSourceProxy
                    || source instanceof TransactionAwareDataSourceProxy;
            DataSource target = isProxy ? ((DelegatingDataSource) source).getTargetDataSource() : null;
            return target == null ? source : behind(name, target);
        }
    }
}
