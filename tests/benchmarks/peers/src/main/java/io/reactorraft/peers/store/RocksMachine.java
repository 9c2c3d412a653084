package io.reactorraft.peers.store;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.benchmarks.load.JoinMember;
import io.reactorraft.benchmarks.load.StoreMember;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The commands of a {@link StoreMember} in RocksDB. The open transaction is a {@link WriteBatchWithIndex}, and a commit writes that batch
 * with an fsync. The result of a command is its number.
 *
 * <p><b>Threads.</b> The node calls it, one call after another.
 *
 * <p>This class passes the test kit's contract tests, and is a template for your own state machine on RocksDB:
 *
 * <ul>
 *   <li>Open one database for each group, in the directory that the node passes to {@code open}. The node empties,
 *       deletes and measures that directory, so groups must not share a database, not even through column families.
 *   <li>{@code apply} writes only to the batch. If RocksDB reports an error, throw any exception other than
 *       {@code Rejected}, so that this member halts. A query reads with {@code getFromBatchAndDB}.
 *   <li>{@code commit} adds the note under a key that no command uses, writes the batch with {@code setSync(true)}, and
 *       clears it. Keep RocksDB's write-ahead log enabled, because {@code setSync(true)} requires it.
 *   <li>{@code snapshot} opens an iterator with {@code setFillCache(false)} before it returns, fills one buffer for
 *       each request, and skips the note. At the end, call the iterator's {@code status()}, because a failed iterator
 *       otherwise looks like a finished one.
 *   <li>{@code restore} writes the sorted keys to SST files and ingests them, which bypasses the memtable and avoids
 *       compactions.
 *   <li>{@code close} closes all iterators before the database, because reading from a closed RocksDB crashes the
 *       process. It discards the uncommitted batch.
 *   <li>RocksDB is not bound to one thread, so return false from {@code needsOneThread()}.
 * </ul>
 *
 * <p><b>Memory.</b> RocksDB allocates its memtables and caches outside the Java heap. By default, each group has its
 * own, and one memtable uses up to 64 MiB. A process with eight shards therefore uses several times as much memory as
 * its heap. Set the container's limit accordingly, or configure smaller memtables.
 *
 * <p><b>Disk.</b> RocksDB also stores its write-ahead log, overwritten values, and the output of any running
 * compaction. While a snapshot is being sent, its iterator keeps files that compactions have replaced. Measure the peak
 * under your own workload, and size the disk for that peak. If your values compress well, a snapshot file is larger
 * than the database.
 */
final class RocksMachine implements DiskStateMachine<byte[], Long> {
    /** Sorts behind all other keys. */
    static final byte[] NOTE = Rocks.bytes(-1);

    private final List<RocksCapture> captures = new ArrayList<>();
    private final CompletableFuture<JoinMember.Restore> firstRestore = new CompletableFuture<>();
    private @Nullable Store store;
    private long count;
    private long commands;
    private int snapshots;

    @Override
    public Codec<byte[]> commandCodec() {
        return Codec.bytes();
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public boolean needsOneThread() {
        return false;
    }

    @Override
    public Optional<ByteBuffer> open(Path directory) throws RocksDBException {
        Options options = Rocks.options();
        RocksDB db;
        try {
            db = RocksDB.open(options, directory.toString());
        } catch (RocksDBException failed) {
            options.close();
            throw failed;
        }
        store = new Store(directory, options, db, new WriteBatchWithIndex(true));
        count = Rocks.count(db);
        return Optional.ofNullable(db.get(NOTE)).map(ByteBuffer::wrap);
    }

    @Override
    public Long apply(Committed<byte[]> entry) {
        try {
            store().changes.put(Rocks.key(entry.command()), Rocks.value(entry.command()));
        } catch (RocksDBException failed) {
            throw new IllegalStateException("RocksDB did not take the entry " + entry.index(), failed);
        }
        commands++;
        return ++count;
    }

    /** A query. It sees the changes that are not committed. */
    byte[] get(long key) {
        if (key == StoreMember.COUNT_KEY) {
            return Rocks.bytes(count);
        }
        try (ReadOptions options = new ReadOptions()) {
            return Rocks.orEmpty(store().changes.getFromBatchAndDB(store().db, options, Rocks.bytes(key)));
        } catch (RocksDBException failed) {
            throw new IllegalStateException("RocksDB cannot read the key " + key, failed);
        }
    }

    /** A query. */
    StoreMember.Work work() {
        return new StoreMember.Work(commands, snapshots);
    }

    /** A query for a checksum of all keys and values. */
    long digest() {
        CRC32 checksum = new CRC32();
        try (RocksIterator records =
                store().changes.newIteratorWithBase(store().db.newIterator())) {
            // The count in the store and the note come last, and depend on when this member has committed.
            for (records.seekToFirst();
                    records.isValid() && !Arrays.equals(records.key(), Rocks.COUNT);
                    records.next()) {
                checksum.update(records.key());
                checksum.update(records.value());
            }
            records.status();
        } catch (RocksDBException failed) {
            throw new IllegalStateException("RocksDB cannot read all keys", failed);
        }
        return checksum.getValue();
    }

    /** For {@link JoinMember#preload} alone: an application must never change its store outside of a command. */
    void preload(long keys, int valueBytes) throws RocksDBException {
        RocksImport.generate(store().db, store().options, store().directory, keys, valueBytes);
    }

    /** Any thread. */
    Future<JoinMember.Restore> firstRestore() {
        return firstRestore;
    }

    @Override
    public void commit(ByteBuffer note) throws RocksDBException {
        Store open = store();
        open.changes.put(Rocks.COUNT, Rocks.bytes(count));
        open.changes.put(NOTE, Codec.bytes().decode(note.duplicate()));
        try (WriteOptions options = new WriteOptions()) {
            open.db.write(options.setSync(true), open.changes);
        }
        open.changes.clear();
    }

    @Override
    public void close() throws RocksDBException {
        Store open = store;
        if (open == null) {
            return;
        }
        store = null;
        captures.forEach(RocksCapture::close); // a reader of a closed RocksDB would crash the process
        captures.clear();
        open.changes.close();
        try {
            open.db.closeE();
        } finally {
            open.options.close();
        }
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        if (store().changes.count() > 0) {
            throw new IllegalStateException("a snapshot needs a commit first");
        }
        captures.removeIf(RocksCapture::isClosed);
        RocksCapture capture = new RocksCapture(store().db);
        captures.add(capture);
        return capture.buffers();
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        Store open = store();
        long began = System.nanoTime();
        return Mono.using(
                        () -> new RocksImport(open.db, open.options, open.directory),
                        files -> snapshot.doOnNext(files::add).then(Mono.fromCallable(files::finish)),
                        RocksImport::close)
                .doOnNext(restoredCount -> {
                    count = restoredCount;
                    snapshots++;
                    firstRestore.complete(new JoinMember.Restore(began, System.nanoTime()));
                })
                .then();
    }

    private Store store() {
        return Objects.requireNonNull(store, "the store is not open");
    }

    private record Store(Path directory, Options options, RocksDB db, WriteBatchWithIndex changes) {}
}
