package io.reactorraft.sql;

import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Mono;

/** One connection in auto-commit mode, of either API. It runs one statement at a time. No method blocks. */
interface Link {

    Dialect dialect();

    Optional<String> host();

    /** The number of rows that the statement has changed. Parameters are marked by {@code ?}. */
    Mono<Long> update(String sql, Object... parameters);

    /** The rows of a query whose columns have these types. Text, {@code Long} and bytes are supported. */
    Mono<List<Row>> query(String sql, List<Class<?>> columns, Object... parameters);

    /** What an error of this connection's driver means. */
    Fault faultOf(Throwable error);

    /** Gives a sound and idle connection back, with the settings that it came with. */
    Mono<Void> release();

    /** Ends the statement under way, and breaks the connection, so that no pool hands it out again. */
    Mono<Void> abort();

    /** One row of a result. */
    record Row(List<Optional<Object>> columns) {

        <T> Optional<T> get(int column, Class<T> type) {
            return columns.get(column).map(type::cast);
        }
    }
}
