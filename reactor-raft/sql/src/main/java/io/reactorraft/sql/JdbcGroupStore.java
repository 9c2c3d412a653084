package io.reactorraft.sql;

import javax.sql.DataSource;

/** A {@link SqlGroupStore} over JDBC. It calls the driver on threads of its own. */
public final class JdbcGroupStore extends Table implements SqlGroupStore {

    /**
     * Creates a store that connects on first use. The data source must point to the primary database server, and must
     * stay open until the store is closed.
     */
    public JdbcGroupStore(DataSource dataSource) {
        super(threads -> JdbcLink.connector(dataSource, threads));
    }
}
