package io.reactorraft.sql;

import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * One database connection in auto-commit mode. This interface hides the difference between JDBC and R2DBC, so that both
 * stores share {@link Table} and {@link KeptConnection}. A link runs one statement at a time, and no method blocks.
 */
interface Link {

    Dialect dialect();

    /** Returns the host of the database server, or empty if the driver does not reveal it. */
    Optional<String> host();

    /** Runs a statement, and emits the number of changed rows. Parameters are marked by {@code ?}. */
    Mono<Long> update(String sql, Object... parameters);

    /**
     * Runs a query whose columns have these types, and emits its rows. Strings, longs and byte arrays are supported.
     */
    Mono<List<Row>> query(String sql, List<Class<?>> columns, Object... parameters);

    /** Classifies an error of this connection's driver. */
    Fault faultOf(Throwable error);

    /** Restores the original settings of a healthy, idle connection, and closes it or returns it to its pool. */
    Mono<Void> release();

    /** Ends the statement under way, and breaks the connection, so that no pool hands it out again. */
    Mono<Void> abort();

    /** One row of a result. Columns are counted from zero, and an SQL null is an empty value. */
    record Row(List<Optional<Object>> columns) {

        <T> Optional<T> get(int column, Class<T> type) {
            return columns.get(column).map(type::cast);
        }
    }
}
