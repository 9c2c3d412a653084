package io.reactorraft.internal.stream;

import io.reactorraft.proto.Entry;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The latest batches of committed entries, as a cache in front of the log. A read of the log wakes two threads, which costs more than
 * emitting a batch. Committed entries never change, so it makes no difference where a cursor finds them.
 *
 * <p><b>Threads.</b> The loop adds, and the signal thread does the rest.
 */
final class RecentEntries {
    static final int BATCHES = 4;

    private final AtomicReferenceArray<@Nullable List<Entry>> batches = new AtomicReferenceArray<>(BATCHES);
    private int oldest;

    /** A batch of more than {@code mostBytes} is not kept. */
    void add(List<Entry> batch, long mostBytes) {
        long bytes = 0;
        for (Entry entry : batch) {
            bytes += entry.getData().size() + Piece.COMMAND_OVERHEAD_BYTES;
        }
        if (bytes > 0 && bytes <= mostBytes) {
            batches.set(oldest, batch);
            oldest = (oldest + 1) % BATCHES;
        }
    }

    /** The entries from this index to the end of its batch; empty if that batch is not here. */
    List<Entry> from(long index) {
        for (int place = 0; place < BATCHES; place++) {
            List<Entry> batch = batches.get(place);
            long offset = batch == null ? -1 : index - batch.get(0).getIndex();
            if (batch != null && offset >= 0 && offset < batch.size()) {
                return batch.subList((int) offset, batch.size());
            }
        }
        return List.of();
    }

    void clear() {
        for (int place = 0; place < BATCHES; place++) {
            batches.set(place, null);
        }
    }
}
