package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tx;
import java.time.Instant;

/** The typed face of an {@link Attempt}. */
final class LocalTx extends LocalView implements Tx {

    private final Attempt attempt;
    private final Timers timers;
    private final Outbox outbox;

    LocalTx(Attempt attempt, Timers timers, Outbox outbox) {
        super(attempt);
        this.attempt = attempt;
        this.timers = timers;
        this.outbox = outbox;
    }

    @Override
    public <K, V> void put(Table<K, V> table, K key, V row) {
        TableSchema<K, V> schema = open(table).schema();
        schema.put(attempt, schema.keyOf(key), row);
    }

    @Override
    public <K> boolean remove(Table<K, ?> table, K key) {
        return attempt.remove(open(table).schema().keyOf(key));
    }

    @Override
    public void at(Instant time, String id, Object payload) {
        requireOpen();
        timers.set(attempt, time, id, payload);
    }

    @Override
    public boolean cancel(String id) {
        requireOpen();
        return Timers.cancel(attempt, id);
    }

    @Override
    public void emit(Object event) {
        requireOpen();
        outbox.emit(attempt, event);
    }
}
