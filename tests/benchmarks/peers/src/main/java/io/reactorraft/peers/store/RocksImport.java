package io.reactorraft.peers.store;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Fills a new RocksDB from the buffers of a {@link RocksCapture}. Their keys are sorted, so they go straight into table files, which
 * RocksDB fsyncs and takes over. That needs no memtable and no compaction.
 *
 * <p><b>Threads.</b> Any. The lock keeps a cancellation from freeing a file that is being written.
 */
final class RocksImport {
    private final RocksDB db;
    private final Options options;
    private final String file;
    private final long fileBytes;
    private final EnvOptions environment = new EnvOptions();
    private @Nullable SstFileWriter writer;
    private long written;
    private boolean closed;

    RocksImport(RocksDB db, Options options, Path directory) {
        this.db = db;
        this.options = options;
        this.file = directory.resolve("import").toString();
        this.fileBytes = options.targetFileSizeBase();
    }

    /** Imports so many keys from 0 on, with random values that are the same in every call. */
    static void generate(RocksDB db, Options options, Path directory, long keys, int valueBytes)
            throws RocksDBException {
        RocksImport files = new RocksImport(db, options, directory);
        try {
            SplittableRandom random = new SplittableRandom(keys);
            byte[] value = new byte[valueBytes];
            ByteBuffer record = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + valueBytes);
            for (long key = 0; key < keys; key++) {
                random.nextBytes(value);
                files.add(record.clear()
                        .putLong(key)
                        .putInt(valueBytes)
                        .put(value)
                        .flip());
            }
            files.finish();
        } finally {
            files.close();
        }
    }

    synchronized void add(ByteBuffer records) {
        try {
            while (!closed && records.hasRemaining()) {
                byte[] key = Rocks.bytes(records.getLong());
                byte[] value = new byte[records.getInt()];
                records.get(value);
                writer().put(key, value);
                written += key.length + value.length;
            }
            if (written >= fileBytes) {
                handOver();
            }
        } catch (RocksDBException failed) {
            throw new IllegalStateException("cannot write " + file, failed);
        }
    }

    /** Answers the count of commands in the restored state. */
    synchronized long finish() throws RocksDBException {
        handOver();
        return Rocks.count(db);
    }

    private SstFileWriter writer() throws RocksDBException {
        if (writer == null) {
            writer = new SstFileWriter(environment, options);
            writer.open(file);
        }
        return writer;
    }

    private void handOver() throws RocksDBException {
        if (writer == null) {
            return;
        }
        writer.finish();
        writer.close();
        writer = null;
        written = 0;
        try (IngestExternalFileOptions ingest = new IngestExternalFileOptions()) {
            db.ingestExternalFile(List.of(file), ingest.setMoveFiles(true));
        }
    }

    synchronized void close() {
        closed = true;
        if (writer != null) {
            writer.close();
            writer = null;
        }
        environment.close();
    }
}
