package io.reactorraft.benchmarks.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;

/**
 * When the first member applied each of the latest entries, in a file that all members map. That member is the leader, nearly always, and
 * it applies an entry as soon as the entry is committed. On Linux, {@link System#nanoTime} is one clock for all processes.
 * {@link RaftWatches} notes in such a file when its watchers saw each value.
 */
final class CommitTimes {
    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int ENTRIES = 1 << 16;
    private static final int SLOT_BYTES = 2 * Long.BYTES;

    private final ByteBuffer slots;

    CommitTimes(Path file) {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            slots = channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) ENTRIES * SLOT_BYTES);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    void applied(long index) {
        if (indexInSlotOf(index) < index) {
            LONGS.set(slots, slot(index) + Long.BYTES, System.nanoTime());
            LONGS.setRelease(slots, slot(index), index);
        }
    }

    /** Called for an entry that this member has applied. */
    long nanosSince(long index) {
        long applied = timeOf(index)
                .orElseThrow(() -> new IllegalStateException(
                        "the subscriber is more than " + ENTRIES + " entries behind the leader"));
        return Math.max(0, System.nanoTime() - applied);
    }

    OptionalLong timeOf(long index) {
        return indexInSlotOf(index) == index
                ? OptionalLong.of((long) LONGS.get(slots, slot(index) + Long.BYTES))
                : OptionalLong.empty();
    }

    private long indexInSlotOf(long index) {
        return (long) LONGS.getAcquire(slots, slot(index));
    }

    private static int slot(long index) {
        return (int) (index % ENTRIES) * SLOT_BYTES;
    }
}
