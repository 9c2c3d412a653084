package io.reactorraft.spring.boot.internal.database;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.DriverDataSource;
import com.zaxxer.hikari.util.PropertyElf;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * A data source that opens connections with the settings of a Hikari pool, but outside the pool. {@link JdbcSource}
 * gives it to the group's store, which must reconnect quickly to keep the lease. The pool itself may be exhausted,
 * pauses for seconds after an outage, and would report the store's long-lived connection as a leak. This class is
 * thread-safe.
 */
final class UnpooledHikari extends AbstractDataSource {
    private final HikariDataSource pool;
    private final DataSource driver;

    private UnpooledHikari(HikariDataSource pool, DataSource driver) {
        this.pool = pool;
        this.driver = driver;
    }

    /**
     * Returns a data source that bypasses the pool. Returns null if the source is not a Hikari pool, or if the pool's
     * settings are not enough to open an equivalent connection. A read-only pool is refused.
     */
    static @Nullable DataSource of(String name, DataSource source) {
        if (!(source instanceof HikariDataSource pool)) {
            return null;
        }
        if (pool.isReadOnly()) {
            throw Unfit.READS_ONLY.refusalOf(name);
        }
        DataSource driver = connectsInItsOwnWay(pool) ? null : driverOf(pool);
        return driver == null ? null : new UnpooledHikari(pool, driver);
    }

    /**
     * Returns whether custom code takes part in connecting, which a bypass would skip. Only later versions of Hikari
     * have {@code getCredentials} and a credentials provider, so both are looked up by name.
     */
    private static boolean connectsInItsOwnWay(HikariDataSource pool) {
        BeanWrapper settings = new BeanWrapperImpl(pool);
        return overrides(pool, "getConnection")
                || overrides(pool, "getCredentials")
                || (settings.isReadableProperty("credentialsProvider")
                        && settings.getPropertyValue("credentialsProvider") != null);
    }

    private static boolean overrides(HikariDataSource pool, String name) {
        Method method = ReflectionUtils.findMethod(pool.getClass(), name);
        return method != null && !method.getDeclaringClass().isAssignableFrom(HikariDataSource.class);
    }

    private static @Nullable DataSource driverOf(HikariDataSource pool) {
        if (pool.getDataSource() != null) {
            return pool.getDataSource();
        }
        if (StringUtils.hasText(pool.getDataSourceClassName())) {
            DataSource driver = BeanUtils.instantiateClass(
                    ClassUtils.resolveClassName(pool.getDataSourceClassName().strip(), null), DataSource.class);
            PropertyElf.setTargetFromProperties(driver, pool.getDataSourceProperties());
            return driver;
        }
        return StringUtils.hasText(pool.getJdbcUrl())
                ? new DriverDataSource(
                        pool.getJdbcUrl().strip(),
                        pool.getDriverClassName(),
                        pool.getDataSourceProperties(),
                        pool.getUsername(),
                        pool.getPassword())
                : null;
    }

    /** Opens a connection. The credentials are read from the pool each time, because they may have been rotated. */
    @Override
    public Connection getConnection() throws SQLException {
        limitLogin();
        String user = pool.getUsername();
        return user == null ? prepared(driver.getConnection()) : getConnection(user, pool.getPassword());
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return prepared(driver.getConnection(user, password));
    }

    /**
     * Sets the driver's login timeout if there is none. The pool does the same when it starts, but the pool may never
     * start. Without a timeout, each attempt to connect to a silent server would block a thread.
     */
    private void limitLogin() throws SQLException {
        try {
            if (driver.getLoginTimeout() == 0) {
                driver.setLoginTimeout((int) Math.max(1, pool.getConnectionTimeout() / 1_000));
            }
        } catch (SQLFeatureNotSupportedException | UnsupportedOperationException noSuchSetting) {
            // The driver has no login timeout. The store still limits the number of its threads.
        }
    }

    /** Applies the pool's catalog, schema and initial SQL, which decide where the connection finds the table. */
    private Connection prepared(Connection connection) throws SQLException {
        try {
            if (StringUtils.hasText(pool.getCatalog())) {
                connection.setCatalog(pool.getCatalog().strip());
            }
            if (StringUtils.hasText(pool.getSchema())) {
                connection.setSchema(pool.getSchema());
            }
            if (StringUtils.hasText(pool.getConnectionInitSql())) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(pool.getConnectionInitSql());
                }
            }
            return connection;
        } catch (SQLException | RuntimeException failed) {
            JdbcUtils.closeConnection(connection);
            throw failed;
        }
    }
}
