package io.reactorraft.peers.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SynchronousSink;

/**
 * The state of a RocksDB at the moment when this object was made. Each buffer has whole records in the order of their keys: the key, the
 * length of the value, and the value. {@link RocksImport} reads them.
 *
 * <p><b>Threads.</b> Any. The lock keeps {@link #close} from freeing an iterator that is being read.
 */
final class RocksCapture {
    private static final int BUFFER_BYTES = 128 << 10;
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

    private final ReadOptions options = new ReadOptions().setFillCache(false);
    private final RocksIterator records;
    private boolean closed;

    RocksCapture(RocksDB db) {
        records = db.newIterator(options);
        records.seekToFirst();
    }

    /** For one subscriber. */
    Flux<ByteBuffer> buffers() {
        return Flux.generate(
                () -> this,
                (capture, sink) -> {
                    emit(sink);
                    return capture;
                },
                RocksCapture::close);
    }

    private synchronized void emit(SynchronousSink<ByteBuffer> sink) {
        if (closed) {
            sink.error(new IllegalStateException("the snapshot was read before, or its store is closed"));
            return;
        }
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        for (; records.isValid(); records.next()) {
            byte[] key = records.key();
            if (Arrays.equals(key, RocksMachine.NOTE)) {
                continue;
            }
            byte[] value = records.value();
            if (HEADER_BYTES + value.length > buffer.remaining()) {
                if (buffer.position() > 0) {
                    break;
                }
                buffer = ByteBuffer.allocate(HEADER_BYTES + value.length);
            }
            buffer.put(key).putInt(value.length).put(value);
        }
        try {
            records.status(); // a failed iterator looks like one at its end
        } catch (RocksDBException failed) {
            sink.error(failed);
            return;
        }
        if (buffer.position() > 0) {
            sink.next(buffer.flip());
        } else {
            sink.complete();
        }
    }

    synchronized boolean isClosed() {
        return closed;
    }

    synchronized void close() {
        closed = true;
        records.close();
        options.close();
    }
}
