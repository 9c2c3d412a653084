package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tx;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The typed face of an {@link Attempt}. */
final class LocalTx extends LocalView implements Tx {

    private final Attempt attempt;
    private final Timers timers;
    private final Outbox outbox;
    private final List<Class<?>> added = new ArrayList<>();
    private final List<Class<?>> removedWithUnknown = new ArrayList<>();

    LocalTx(Attempt attempt, Timers timers, Outbox outbox) {
        super(attempt);
        this.attempt = attempt;
        this.timers = timers;
        this.outbox = outbox;
    }

    @Override
    public <K, V> void put(Table<K, V> table, K key, V row) {
        TableSchema<K, V> schema = open(table);
        byte[] bytes = schema.keyOf(key);
        if (attempt.get(bytes) == null) {
            noteMove(schema.rowClass(), added, removedWithUnknown);
        }
        schema.put(attempt, bytes, row);
    }

    @Override
    public <K> boolean remove(Table<K, ?> table, K key) {
        TableSchema<K, ?> schema = open(table);
        byte[] bytes = schema.keyOf(key);
        if (schema.type().hasUnknown(attempt.snapshot(), attempt.get(bytes))) {
            noteMove(schema.rowClass(), removedWithUnknown, added);
        }
        return attempt.remove(bytes);
    }

    /** Unknown properties stay with their key. So a removal and an addition of one class may be a move that loses them. */
    private static void noteMove(Class<?> rowClass, List<Class<?>> half, List<Class<?>> otherHalf) {
        if (otherHalf.contains(rowClass)) {
            throw new ShapeException(
                    "This release cannot remove a row of " + rowClass.getName() + " and add another in one"
                            + " transaction, because a later release has added properties to the removed row, which a move would lose",
                    null);
        }
        if (!half.contains(rowClass)) {
            half.add(rowClass);
        }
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
