package io.reactorraft.internal.snapshot;

import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the entries before a snapshot that a temporary log keeps for slow followers. It counts bytes, since a number of entries says nothing
 * of the room that they take.
 *
 * <p><b>Threads.</b> Any.
 */
final class LogTail {

    /** What is kept at most, or the size of the snapshot if that is more: beyond that, the snapshot is cheaper to send. */
    static final long KEPT_BYTES = 3L << 20;

    private static final long STEP_BYTES = 256 << 10;

    private final TreeMap<Long, Long> indexByBytes = new TreeMap<>(Map.of(0L, 0L));

    /** So many bytes of the log were applied up to this index. */
    synchronized void applied(long index, long logBytes) {
        if (indexByBytes.isEmpty() || logBytes - indexByBytes.lastKey() >= STEP_BYTES) {
            indexByBytes.put(logBytes, index);
        }
    }

    /** The index up to which the log may go, for a snapshot of this size that was taken after so many bytes. */
    synchronized long cut(long logBytes, long snapshotBytes) {
        indexByBytes.headMap(logBytes - Math.max(KEPT_BYTES, snapshotBytes)).clear();
        return indexByBytes.isEmpty()
                ? Long.MAX_VALUE
                : indexByBytes.firstEntry().getValue();
    }
}
