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
 * Opens connections with the settings of a Hikari pool, but outside of it. The pool may be exhausted, pauses for seconds after an outage,
 * and takes a kept connection for a leak. Thread-safe.
 */
final class UnpooledHikari extends AbstractDataSource {
    private final HikariDataSource pool;
    private final DataSource driver;

    private UnpooledHikari(HikariDataSource pool, DataSource driver) {
        this.pool = pool;
        this.driver = driver;
    }

    /** Null if the source is no such pool, or its settings do not say all about its connections. */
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

    /** Later versions of Hikari have two more sources of credentials. */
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

    /** Asks for the credentials each time, since they may be rotated. */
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

    /** The pool does the same when it starts, which may be never. Without a limit, a silent server keeps a thread for each attempt. */
    private void limitLogin() throws SQLException {
        try {
            if (driver.getLoginTimeout() == 0) {
                driver.setLoginTimeout((int) Math.max(1, pool.getConnectionTimeout() / 1_000));
            }
        } catch (SQLFeatureNotSupportedException | UnsupportedOperationException noSuchSetting) {
            // The store bounds its threads all the same.
        }
    }

    /** These settings decide in which schema the table is. */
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
