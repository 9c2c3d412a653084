package io.reactorraft.wal;

import com.google.protobuf.ByteString;
import io.reactorraft.wal.internal.files.FileRights;
import io.reactorraft.wal.internal.files.Mappings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import net.openhft.chronicle.core.io.IOTools;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code wal.mark}, which stores the number of the last record that is known to be durable.
 *
 * <p>It is updated after each fsync of the log, and is itself fsynced when the log becomes idle. So it may lag behind the log, but is never
 * ahead. If a record up to that number is missing, the log is damaged. Two slots are written alternately, so one is always valid.
 */
final class WalMark implements AutoCloseable {
    static final String FILE = "wal.mark";
    private static final int SLOT_BYTES = 32;
    private static final int SLOT_DISTANCE = 4096;
    private static final int FILE_BYTES = 2 * SLOT_DISTANCE;

    private final FileChannel channel;
    private final MappedByteBuffer mapped;
    private final ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final CRC32C crc = new CRC32C();
    private int next;
    private volatile boolean synced;

    private WalMark(FileChannel channel, MappedByteBuffer mapped, ByteString dataId) {
        this.channel = channel;
        this.mapped = mapped;
        slot.position(16);
        dataId.copyTo(slot);
    }

    /** Opens the file for writing, and creates it if necessary. */
    static WalMark open(Path directory, ByteString dataId) throws IOException {
        Path file = directory.resolve(FILE);
        FileChannel channel =
                FileRights.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            FileRights.restrict(file); // an earlier release may have created it with wider permissions
            long size = channel.size();
            if (size < FILE_BYTES) { // allocate both slots now, because the disk may be full later
                channel.write(ByteBuffer.allocate((int) (FILE_BYTES - size)), size);
            }
            return new WalMark(
                    channel,
                    Mappings.of(file, () -> channel.map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES)),
                    dataId);
        } catch (IOException | RuntimeException failed) {
            channel.close();
            throw failed;
        }
    }

    /** Returns the highest stored record number for the data directory's id, or 0 if there is none. A null id matches any directory. */
    static long read(Path directory, @Nullable ByteString dataId) throws IOException {
        Path file = directory.resolve(FILE);
        if (!file.toFile().exists()) {
            return 0;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return Math.max(readSlot(channel, 0, dataId), readSlot(channel, SLOT_DISTANCE, dataId));
        }
    }

    private static long readSlot(FileChannel channel, long at, @Nullable ByteString dataId) throws IOException {
        ByteBuffer slot = FileWindow.read(channel, at, SLOT_BYTES);
        if (slot == null) {
            return 0;
        }
        CRC32C crc = new CRC32C();
        crc.update(slot.slice(4, SLOT_BYTES - 4));
        boolean whole = (int) crc.getValue() == slot.getInt(0);
        boolean ours = dataId == null || ByteString.copyFrom(slot.slice(16, 16)).equals(dataId);
        return whole && ours ? slot.getLong(8) : 0;
    }

    /** Stores that all records up to this number are durable. The write goes to the page cache, so it survives a killed process. */
    void note(long record) {
        slot.putLong(8, record);
        crc.reset();
        crc.update(slot.array(), 4, SLOT_BYTES - 4);
        slot.putInt(0, (int) crc.getValue());
        mapped.put(next * SLOT_DISTANCE, slot.array());
        next = 1 - next;
        synced = false;
    }

    /** Whether {@code wal.mark} is unchanged since the last {@link #sync}. Any thread may call it. */
    boolean isSynced() {
        return synced;
    }

    /** Fsyncs {@code wal.mark}. That happens when the log opens, closes or becomes idle, and not for every batch. */
    void sync() throws IOException {
        try {
            mapped.force();
            channel.force(false); // on macOS, only this flushes the drive's cache
            synced = true;
        } catch (UncheckedIOException failed) {
            throw new IOException("wal.mark cannot be synced", failed);
        }
    }

    @Override
    public void close() throws IOException {
        IOTools.clean(mapped);
        channel.close();
    }
}
