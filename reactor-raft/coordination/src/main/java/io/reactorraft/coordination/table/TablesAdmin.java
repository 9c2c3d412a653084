package io.reactorraft.coordination.table;

import java.nio.ByteBuffer;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * What an operator can see and change in the tables. Only {@link #put} and {@link #storedKeys} need the classes of a table. An unknown table or an unfit key or
 * row is an {@link IllegalArgumentException}. Other errors are those of {@link Tables}.
 */
public interface TablesAdmin {

    /**
     * A row as it is stored.
     *
     * @param key the text of each component, such as {@code ["acme", "42", "2027-01-08T12:00:00Z"]}
     * @param value what the table's codec wrote, which is JSON with the starter
     */
    record StoredRow(List<String> key, ByteBuffer value) {}

    /** Emits the sizes and failures that this instance has applied. It needs no leader, and does not depend on the number of rows. */
    Mono<TablesStatus> status();

    /**
     * Emits the rows of one moment, in the order of their keys. The read is linearizable.
     *
     * @param from the first key or its leading components; empty for all rows
     */
    Flux<StoredRow> export(String table, List<String> from);

    /** Adds or replaces rows in one transaction. This instance must have declared the table, and its codec must read each row. */
    Mono<Void> put(String table, List<StoredRow> rows);

    /**
     * Emits, for each key, the text under which {@link #put} would store it. Two spellings of one key, such as a UUID in upper and in lower
     * case, give the same text. Nothing is written.
     */
    Mono<List<List<String>>> storedKeys(String table, List<List<String>> keys);

    /** Removes a row, and emits whether there was one. */
    Mono<Boolean> remove(String table, List<String> key);

    /** Removes all rows of a table in several transactions, and emits their number. The table's recorded shapes stay. */
    Mono<Integer> clear(String table);

    /** Removes a timer without running it, and emits whether there was one. */
    Mono<Boolean> dropTimer(String id);

    /** Removes an event without delivering it, and emits whether there was one. */
    Mono<Boolean> dropEvent(String id);
}
