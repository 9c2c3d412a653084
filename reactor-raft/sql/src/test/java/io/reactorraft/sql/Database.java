package io.reactorraft.sql;

import io.reactorraft.harness.DatabaseServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Where a test finds its database, and as whom. */
record Database(Dialect dialect, String jdbcUrl, String r2dbcUrl, String user, String password) {

    static Database h2(String name) {
        return new Database(Dialect.H2, "jdbc:h2:mem:" + name, "r2dbc:h2:mem:///" + name, "sa", "secret")
                .run("SET DB_CLOSE_DELAY -1");
    }

    static Database of(Dialect dialect, DatabaseServer server) {
        return new Database(dialect, server.jdbcUrl(), server.r2dbcUrl(), server.user(), server.password());
    }

    Database as(String otherUser, String itsPassword) {
        return new Database(dialect, jdbcUrl, r2dbcUrl, otherUser, itsPassword);
    }

    Database replacing(String part, String other) {
        return new Database(dialect, jdbcUrl.replace(part, other), r2dbcUrl.replace(part, other), user, password);
    }

    int port() {
        return Integer.parseInt(jdbcUrl.replaceAll(".*:(\\d+)/.*", "$1"));
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(jdbcUrl, user, password);
    }

    Database run(String... statements) {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
            return this;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    long count(String from) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT COUNT(*) FROM " + from)) {
            result.next();
            return result.getLong(1);
        }
    }
}
