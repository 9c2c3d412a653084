package io.reactorraft.coordination.table;

import java.time.Duration;
import java.time.Instant;

/**
 * One run of a transaction. It sees its own writes, and all of them take effect together or not at all.
 *
 * <p>A key may have 1 KiB, and a row, a payload or an event 256 KiB. A transaction may read 10,000 keys and write 10,000, with 1,280 KiB
 * in all. Its ranges may have 100,000 rows. Beyond these limits, a method throws {@link io.reactorraft.RaftException.Rejected}, and has no
 * effect. Only the thread of the function may use it.
 */
public interface Tx extends View {

    /** Adds or replaces a row. The row is encoded at once, so a later change of the object has no effect. */
    <K, V> void put(Table<K, V> table, K key, V row);

    /** Removes a row, and returns whether there was one. */
    <K> boolean remove(Table<K, ?> table, K key);

    /** Like {@link #at}, for a time after {@link #now}. */
    default void after(Duration delay, String id, Object payload) {
        at(now().plus(delay), id, payload);
    }

    /**
     * Sets a timer, which passes the payload to {@linkplain Tables#onTimer its method} once the group's time has reached this time.
     *
     * @param id of 1 to 512 characters. It replaces a timer of the same class with the same id
     * @throws IllegalArgumentException if this instance has no method for the payload, or a timer of another class has the id
     */
    void at(Instant time, String id, Object payload);

    /** Removes a timer, and returns whether there was one. */
    boolean cancel(String id);

    /**
     * Adds an event to the outbox, from which it is passed to {@linkplain Tables#onEvent its method} after the commit.
     *
     * @throws IllegalArgumentException if this instance has no method for the event
     */
    void emit(Object event);
}
