package io.reactorraft.server.store;

import io.reactorraft.coordination.internal.store.Change;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The changes that the {@link History} has dropped, and that an open watch may still need. All watches share them. The
 * history is replicated state, so it cannot wait for one member's watchers. The backlog is local, and no read, snapshot
 * or new watch sees it. It keeps no trees, so a change takes less memory here than in the history.
 *
 * <p><b>Threads.</b> Any. The apply thread adds changes, and the worker of {@link Watches} reads and releases them.
 */
final class Backlog {

    /** The limit, unless the heap is small. It holds about 150,000 small puts, or 300,000 deletes. */
    static final long MAX_BYTES = 32L << 20;

    /** The objects around a key take about so many bytes, and so do the objects around a value. */
    private static final int OVERHEAD_BYTES = 96;

    private static final int LEAST_SLOTS = 16;

    private final long maxBytes;
    private @Nullable Change[] slots = new Change[LEAST_SLOTS];
    private long first;
    private int size;
    private long bytes;
    private long neededFrom = Long.MAX_VALUE;

    /** Watchers whose position the worker does not know yet. */
    private int arriving;

    Backlog(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Keeps the change if it is needed. At the limit, the oldest changes make room, so a writer never waits. */
    synchronized void add(Change change) {
        if (change.revision() < neededFrom) {
            return;
        }
        if (change.revision() != first + size) {
            clear();
            first = change.revision();
        }
        if (size == slots.length) {
            grow();
        }
        slots[slot(change.revision())] = change;
        size++;
        bytes += weight(change);
        while (bytes > maxBytes) {
            dropFirst();
        }
    }

    synchronized @Nullable Change at(long revision) {
        return revision >= first && revision < first + size ? slots[slot(revision)] : null;
    }

    /** Treats all changes as needed, at least until {@link #watcherArrived}. */
    synchronized void expectWatcher() {
        arriving++;
        neededFrom = 0;
    }

    synchronized void watcherArrived() {
        arriving--;
    }

    /** Releases the changes before this revision, which is the earliest that a known watcher needs. */
    synchronized void releaseBefore(long revision) {
        if (arriving > 0) {
            return;
        }
        neededFrom = revision;
        if (revision >= first + size) {
            clear();
        }
        while (size > 0 && first < revision) {
            dropFirst();
        }
    }

    synchronized void clear() {
        slots = new Change[LEAST_SLOTS];
        size = 0;
        bytes = 0;
    }

    synchronized long bytes() {
        return bytes;
    }

    private void dropFirst() {
        bytes -= weight(Objects.requireNonNull(slots[slot(first)]));
        slots[slot(first++)] = null;
        size--;
    }

    private void grow() {
        @Nullable Change[] full = slots;
        slots = new Change[2 * full.length];
        for (Change change : full) {
            slots[slot(Objects.requireNonNull(change).revision())] = change;
        }
    }

    private int slot(long revision) {
        return (int) (revision & (slots.length - 1));
    }

    private static long weight(Change change) {
        return change.contentBytes() + (change.isDelete() ? OVERHEAD_BYTES : 2 * OVERHEAD_BYTES);
    }
}
