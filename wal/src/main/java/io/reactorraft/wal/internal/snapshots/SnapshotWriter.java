package io.reactorraft.wal.internal.snapshots;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.SnapshotFileHead;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore.Owner;
import io.reactorraft.wal.internal.files.Directories;
import io.reactorraft.wal.internal.files.FileRights;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.zip.CRC32C;

/** Writes one snapshot atomically: temporary file, fsync, rename, fsync of the directory. Used only on the snapshot store's thread. */
public final class SnapshotWriter implements AutoCloseable {

    /** The file is fsynced after this many bytes, because an fsync of the log on the same disk may have to wait for all dirty data. */
    private static final long SYNC_EVERY_BYTES = 4 << 20;

    /** The longest pause between writes that leaves the disk to the log. It is limited because the snapshot's sender waits meanwhile. */
    private static final Duration MAX_REST = Duration.ofSeconds(1);

    /** The write buffer's initial size. It is small because with many groups most snapshots are small, and direct memory is freed late. */
    private static final int FIRST_CHUNK_BYTES = 16 << 10;

    private final SnapshotMetadata metadata;
    private final Path file;
    private final Path temporary;
    private final SnapshotRoom room;
    private final FileChannel channel;
    private final int chunkBytes;
    private final CRC32C content = new CRC32C();
    private ByteBuffer chunk;
    private long contentBytes;
    private long unsynced;
    private long owedNanos;

    /** Creates the temporary file. {@code metadata} must already contain the snapshot id, which is part of the file name. */
    SnapshotWriter(SnapshotRoom room, Owner owner, SnapshotMetadata metadata, int chunkBytes) throws IOException {
        this.metadata = metadata;
        this.room = room;
        this.file = room.directory().resolve(SnapshotName.of(metadata));
        this.temporary = file.resolveSibling(file.getFileName() + SnapshotName.TEMPORARY_SUFFIX);
        this.chunkBytes = chunkBytes;
        this.chunk = direct(Math.min(chunkBytes, FIRST_CHUNK_BYTES));
        this.channel = FileRights.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try {
            head(SnapshotFileHead.newBuilder()
                    .setFormatVersion(SnapshotLayout.FORMAT_VERSION)
                    .setClusterId(owner.clusterId())
                    .setDataId(owner.dataId())
                    .setMetadata(
                            metadata.toBuilder().clearSizeBytes().clearCrc32C().build())
                    .build());
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /** Appends one buffer as one frame. The buffer is not retained, and its position is not changed. */
    public void write(ByteBuffer buffer) throws IOException {
        int length = buffer.remaining();
        if (length > SnapshotLayout.MAX_BUFFER_BYTES) {
            throw new IllegalArgumentException("a snapshot's buffer has " + length + " bytes, and "
                    + SnapshotLayout.MAX_BUFFER_BYTES + " are the limit; emit smaller ones");
        }
        integer(length);
        integer(SnapshotLayout.frameChecksum(buffer));
        bytes(buffer.duplicate());
    }

    /**
     * Returns how long to pause before the next write: the time spent in fsyncs since the last call, up to a limit. Without these pauses, a
     * large snapshot would delay every fsync of a log on the same disk.
     */
    public Duration rest() {
        Duration rest = Duration.ofNanos(Math.min(owedNanos, MAX_REST.toNanos()));
        owedNanos = 0;
        return rest;
    }

    /** Finishes the file, and makes it durable under its final name. */
    public SnapshotMetadata finish() throws IOException {
        SnapshotMetadata whole = finishFile();
        Directories.sync(Directories.parent(file));
        return whole;
    }

    /** Finishes, fsyncs and renames the file. The new name is durable only after an fsync of the directory. */
    SnapshotMetadata finishFile() throws IOException {
        flush();
        int checksum = (int) content.getValue();
        integer(SnapshotLayout.END);
        integer(checksum);
        SnapshotMetadata whole = metadata.toBuilder()
                .setSizeBytes(contentBytes + SnapshotLayout.FRAME_BYTES) // includes the end frame
                .setCrc32C(checksum)
                .build();
        checkAgainstSender(whole);
        flush();
        room.disk().sync(() -> channel.force(false));
        channel.close();
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);

        return whole;
    }

    SnapshotMetadata metadata() {
        return metadata;
    }

    /** Closes the file, and deletes it if it was not finished. */
    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(temporary);
    }

    /** Throws if a received snapshot differs from the sender's in size or checksum. A transfer keeps the buffers, so both must match. */
    private void checkAgainstSender(SnapshotMetadata whole) throws IOException {
        boolean told = metadata.getSizeBytes() != 0;
        boolean same = whole.getSizeBytes() == metadata.getSizeBytes() && whole.getCrc32C() == metadata.getCrc32C();
        if (told && !same) {
            throw new IOException("the snapshot at " + metadata.getIndex() + " of group " + metadata.getGroupId()
                    + " is not what was sent: " + whole.getSizeBytes() + " bytes with checksum "
                    + Integer.toHexString(whole.getCrc32C()) + ", not " + metadata.getSizeBytes() + " with "
                    + Integer.toHexString(metadata.getCrc32C()) + "; it is to be sent again");
        }
    }

    private void head(SnapshotFileHead head) throws IOException {
        ByteString message = head.toByteString();
        if (message.size() > SnapshotLayout.MAX_HEAD_BYTES) {
            throw new IllegalArgumentException("a snapshot's metadata has " + message.size() + " bytes, and "
                    + SnapshotLayout.MAX_HEAD_BYTES + " are the limit");
        }
        ByteBuffer bytes = ByteBuffer.allocate(SnapshotLayout.HEAD_BYTES + message.size())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(SnapshotLayout.MAGIC)
                .putInt(0)
                .putInt(message.size())
                .put(message.asReadOnlyByteBuffer());
        CRC32C crc = new CRC32C();
        crc.update(bytes.flip().position(8));
        bytes.putInt(4, (int) crc.getValue()).position(0);
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private void integer(int value) throws IOException {
        if (chunk.remaining() < Integer.BYTES) {
            makeRoom();
        }
        chunk.putInt(value);
    }

    private void bytes(ByteBuffer buffer) throws IOException {
        int end = buffer.limit();
        while (buffer.position() < end) {
            if (!chunk.hasRemaining()) {
                makeRoom();
            }
            int next = Math.min(chunk.remaining(), end - buffer.position()); // avoids an int overflow in the new limit
            chunk.put(buffer.limit(buffer.position() + next));
        }
    }

    private void makeRoom() throws IOException {
        if (chunkBytes - chunk.capacity() >= Integer.BYTES) {
            chunk = direct((int) Math.min(chunkBytes, 8L * chunk.capacity())).put(chunk.flip());
        } else {
            flush();
        }
    }

    private static ByteBuffer direct(int bytes) {
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private void flush() throws IOException {
        chunk.flip();
        content.update(chunk.duplicate());
        contentBytes += chunk.remaining();
        unsynced += chunk.remaining();
        while (chunk.hasRemaining()) {
            channel.write(chunk);
        }
        chunk.clear();
        if (unsynced >= SYNC_EVERY_BYTES) {
            long begun = System.nanoTime();
            room.disk().sync(() -> channel.force(false));
            owedNanos += System.nanoTime() - begun;
            unsynced = 0;
            room.check(0);
        }
    }
}
