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

/** Finds the way to the database behind a {@link DataSource}: past transactions and, where that is safe, past the pool. Opens nothing. */
final class JdbcSource {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcSource.class);

    /** As Hikari, Tomcat, DBCP and Oracle's pool call it. */
    private static final List<String> POOL_SIZES = List.of("maximumPoolSize", "maxActive", "maxTotal", "maxPoolSize");

    private JdbcSource() {}

    static GroupStore store(String name, DataSource bean) {
        return new JdbcGroupStore(of(name, bean));
    }

    static DataSource of(String name, DataSource bean) {
        if (!DatabaseChoice.isPresent("org.springframework.jdbc.datasource.DelegatingDataSource")) {
            return kept(name, bean);
        }
        DataSource source = SpringProxies.behind(name, bean);
        DataSource unpooled = hasHikari() ? UnpooledHikari.of(name, source) : null;
        return unpooled == null ? kept(name, source) : unpooled;
    }

    private static boolean hasHikari() {
        return DatabaseChoice.isPresent("com.zaxxer.hikari.HikariDataSource");
    }

    /** An unknown wrapper may set the user or the schema, so it is not passed by. */
    private static DataSource kept(String name, DataSource source) {
        Object inner = hasHikari() ? inside(source, HikariDataSource.class) : null;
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

    private static @Nullable Object inside(DataSource source, Class<?> type) {
        try {
            return source.isWrapperFor(type) ? source.unwrap(type) : null;
        } catch (SQLException | UnsupportedOperationException hidden) {
            return null;
        }
    }

    /** A class of its own, since an application may lack Spring JDBC. */
    private static final class SpringProxies {
        static DataSource behind(String name, DataSource source) {
            if (inside(source, AbstractRoutingDataSource.class) != null) {
                throw Unfit.ROUTES.refusalOf(name);
            }
            if (inside(source, SingleConnectionDataSource.class) != null) {
                throw Unfit.HAS_ONE_CONNECTION.refusalOf(name);
            }
            boolean isProxy = source instanceof LazyConnectionDataSourceProxy
                    || source instanceof TransactionAwareDataSourceProxy;
            DataSource target = isProxy ? ((DelegatingDataSource) source).getTargetDataSource() : null;
            return target == null ? source : behind(name, target);
        }
    }
}
