package io.reactorraft.server.backup;

import io.reactorraft.coordination.internal.store.proto.BackupHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes a backup, a buffer at a time and as fast as it is asked for.
 *
 * <pre>
 *   "RRBACKUP"  { length, CRC-32C of the bytes, bytes }*  END, how many frames, CRC-32C of all their checksums
 * </pre>
 *
 * <p>Numbers are 32 bits, big-endian. The first frame is a BackupHeader. A stream that breaks off lacks its end.
 */
public final class BackupStream {

    static final byte[] MAGIC = "RRBACKUP".getBytes(StandardCharsets.US_ASCII);

    /** What this version writes, and the only thing it reads. */
    static final int FORMAT = 1;

    /** In place of a length. */
    static final int END = -1;

    /** A longer frame is damage: parts of a snapshot are at most a page and a value. */
    static final int MAX_FRAME_BYTES = 16 << 20;

    private BackupStream() {}

    public static BackupHeader header(String clusterId, long revision, long nowMillis) {
        return BackupHeader.newBuilder()
                .setFormat(FORMAT)
                .setClusterId(clusterId)
                .setRevision(revision)
                .setTimeMillis(nowMillis)
                .build();
    }

    /** The stream, for one subscriber at a time; {@code content} is a snapshot of the store. */
    public static Flux<ByteBuffer> of(BackupHeader header, Flux<ByteBuffer> content) {
        return Flux.defer(() -> {
            Total total = new Total();
            return Flux.concat(
                    Mono.fromSupplier(() -> ByteBuffer.wrap(MAGIC.clone())),
                    Flux.just(ByteBuffer.wrap(header.toByteArray()))
                            .concatWith(content)
                            .map(total::frame),
                    Mono.fromSupplier(total::end));
        });
    }

    static int checksumOf(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    /** The count and checksum of all frames, for the end of the backup. */
    static final class Total {
        private final CRC32C checksums = new CRC32C();
        private int frames;

        void add(int checksum) {
            frames++;
            checksums.update(ByteBuffer.allocate(Integer.BYTES).putInt(checksum).flip());
        }

        int frames() {
            return frames;
        }

        int checksum() {
            return (int) checksums.getValue();
        }

        private ByteBuffer frame(ByteBuffer bytes) {
            int checksum = checksumOf(bytes);
            add(checksum);
            return ByteBuffer.allocate(2 * Integer.BYTES + bytes.remaining())
                    .putInt(bytes.remaining())
                    .putInt(checksum)
                    .put(bytes.duplicate())
                    .flip();
        }

        private ByteBuffer end() {
            return ByteBuffer.allocate(3 * Integer.BYTES)
                    .putInt(END)
                    .putInt(frames())
                    .putInt(checksum())
                    .flip();
        }
    }
}
