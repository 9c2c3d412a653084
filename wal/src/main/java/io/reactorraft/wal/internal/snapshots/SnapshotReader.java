package io.reactorraft.wal.internal.snapshots;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.SnapshotFileHead;
import io.reactorraft.proto.SnapshotMetadata;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads a snapshot file sequentially, and verifies all data against its checksum before returning it. Not thread-safe. */
public final class SnapshotReader implements AutoCloseable {
    private final Path file;
    private final FileChannel channel;
    private final InputStream input;
    private final int chunkBytes;
    private final CRC32C content = new CRC32C();
    private final SnapshotFileHead head;
    private final long size;
    private final long begin;
    private long offset;
    private boolean ended;

    public SnapshotReader(Path file, int chunkBytes) throws IOException {
        this.file = file;
        this.chunkBytes = chunkBytes;
        this.channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            this.size = channel.size();
            this.input =
                    new BufferedInputStream(Channels.newInputStream(channel), (int) Math.min(chunkBytes, size + 1));
            this.head = readHead();
            this.begin = offset;
        } catch (IOException | RuntimeException failed) {
            channel.close();
            throw failed;
        }
    }

    SnapshotFileHead head() {
        return head;
    }

    /** Returns the next buffer as it was written, or null after the end of the file has been verified. */
    public @Nullable ByteBuffer next() throws IOException {
        if (ended) {
            return null;
        }
        long at = offset;
        ByteBuffer frame = read(SnapshotLayout.FRAME_BYTES, "it is cut short within a frame's head");
        int length = frame.getInt(0);
        int checksum = frame.getInt(4);
        if (length == SnapshotLayout.END) {
            end(at, checksum);
            return null;
        }
        if (length < 0 || length > SnapshotLayout.MAX_BUFFER_BYTES) {
            throw damaged(at, "a frame has an impossible length");
        }
        content.update(frame);
        ByteBuffer buffer = read(length, "it is cut short within a frame");
        content.update(buffer.duplicate());
        if (SnapshotLayout.frameChecksum(buffer) != checksum) {
            throw damaged(at, "a frame does not match its checksum");
        }
        return buffer.asReadOnlyBuffer().order(ByteOrder.BIG_ENDIAN);
    }

    public boolean ended() {
        return ended;
    }

    /** Returns the metadata with size and checksum. The whole file must have been read. */
    SnapshotMetadata metadata() {
        if (!ended) {
            throw new IllegalStateException(file + " was not read to its end");
        }
        return head.getMetadata().toBuilder()
                .setSizeBytes(offset - begin)
                .setCrc32C((int) content.getValue())
                .build();
    }

    public long offset() {
        return offset;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private void end(long at, int checksum) throws IOException {
        if ((int) content.getValue() != checksum) {
            throw damaged(at, "the frames do not match the checksum of all of them");
        }
        if (offset != size) {
            throw damaged(offset, "something follows its end");
        }
        ended = true;
    }

    private SnapshotFileHead readHead() throws IOException {
        ByteBuffer fixed = read(SnapshotLayout.HEAD_BYTES, "it is cut short within its head");
        if (fixed.getInt(0) != SnapshotLayout.MAGIC) {
            throw damaged(0, "it does not begin like a snapshot");
        }
        int length = fixed.getInt(8);
        if (length < 0 || length > SnapshotLayout.MAX_HEAD_BYTES) {
            throw damaged(8, "its head has an impossible length");
        }
        ByteBuffer message = read(length, "it is cut short within its head");
        CRC32C crc = new CRC32C();
        crc.update(fixed.duplicate().position(8));
        crc.update(message.duplicate());
        if ((int) crc.getValue() != fixed.getInt(4)) {
            throw damaged(0, "its head does not match its checksum");
        }
        try {
            return SnapshotFileHead.parseFrom(ByteString.copyFrom(message));
        } catch (InvalidProtocolBufferException undecodable) {
            throw damaged(SnapshotLayout.HEAD_BYTES, "its head cannot be decoded");
        }
    }

    /** Reads the next bytes into a new buffer. {@code otherwise} describes the damage if the file is too short. */
    private ByteBuffer read(int length, String otherwise) throws IOException {
        if (length > size - offset) {
            throw damaged(offset, otherwise);
        }
        byte[] bytes = new byte[length];
        int read = 0;
        int more;
        // Read in pieces, because the channel allocates as much direct memory as one read requests.
        while (read < length && (more = input.read(bytes, read, Math.min(chunkBytes, length - read))) > 0) {
            read += more;
        }
        offset += read;
        if (read < length) {
            throw damaged(offset, otherwise); // the file was truncated after it was opened
        }
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private SnapshotDamagedException damaged(long at, String why) {
        return new SnapshotDamagedException(file, at, why);
    }
}
