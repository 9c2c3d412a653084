package io.reactorraft.internal.snapshot;

import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the entries before a snapshot that a log keeps for slow followers or streams. It counts bytes, since a number of entries says
 * nothing of the room that they take.
 *
 * <p><b>Threads.</b> Any.
 */
final class LogTail {

    /** What is kept at least. */
    static final long KEPT_BYTES = 3L << 20;

    private static final long STEP_BYTES = 256 << 10;

    private final TreeMap<Long, Long> indexByBytes = new TreeMap<>(Map.of(0L, 0L));
    private long notedBytes;

    /** So many bytes of the log were applied up to this index. */
    synchronized void applied(long index, long logBytes) {
        if (indexByBytes.isEmpty() || logBytes - notedBytes >= STEP_BYTES) {
            indexByBytes.put(logBytes, index);
            notedBytes = logBytes;
        }
    }

    /** The index up to which the log may go, if {@code keptBytes} are to stay before a snapshot that was taken after {@code logBytes}. */
    synchronized long cut(long logBytes, long keptBytes) {
        indexByBytes.headMap(logBytes - Math.max(KEPT_BYTES, keptBytes)).clear();
        return indexByBytes.isEmpty()
                ? Long.MAX_VALUE
                : indexByBytes.firstEntry().getValue();
    }
}
