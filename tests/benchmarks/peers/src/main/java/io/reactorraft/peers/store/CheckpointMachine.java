package io.reactorraft.peers.store;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.reactorraft.benchmarks.load.JoinMember;
import io.reactorraft.benchmarks.load.StoreMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The commands of a {@link StoreMember} in RocksDB, kept in the way of SOFAJRaft's own RheaKV. Commands are written in batches, without a
 * write-ahead log and without fsync. A snapshot is a checkpoint, and a start goes back to the latest checkpoint. RheaKV also packs each
 * checkpoint into an archive. This store saves that time, and uses hard links.
 *
 * <p><b>Threads.</b> SOFAJRaft's apply thread, and any thread for the methods that SOFAJRaft does not call.
 */
final class CheckpointMachine extends StateMachineAdapter {
    /** As often as Reactor Raft compacts its log. SOFAJRaft's default is once an hour, and a restart would apply that hour again. */
    private static final long CHECKPOINT_BYTES = Long.getLong("jraft.checkpointBytes", 64 << 20);

    private final Path directory;
    private final Runnable askForSnapshot;
    private final Options options = Rocks.options();
    private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);
    private final WriteBatch batch = new WriteBatch();
    private final CompletableFuture<JoinMember.Restore> firstRestore = new CompletableFuture<>();
    private @Nullable RocksDB db;
    private long count;
    private long bytesSinceCheckpoint;
    private volatile StoreMember.Work work = new StoreMember.Work(0, 0);

    CheckpointMachine(Path directory, Runnable askForSnapshot) throws IOException {
        this.directory = directory;
        this.askForSnapshot = askForSnapshot;
        empty();
    }

    @Override
    public void onApply(Iterator entries) {
        List<Closure> proposers = new ArrayList<>();
        long before = count;
        try {
            for (; entries.hasNext(); entries.next()) {
                byte[] command = new byte[entries.getData().remaining()];
                entries.getData().duplicate().get(command);
                batch.put(Rocks.key(command), Rocks.value(command));
                count++;
                bytesSinceCheckpoint += command.length;
                if (entries.done() != null) {
                    proposers.add(entries.done());
                }
            }
            batch.put(Rocks.COUNT, Rocks.bytes(count));
            db().write(withoutLog, batch);
            batch.clear();
        } catch (RocksDBException failed) {
            entries.setErrorAndRollback(count - before, new Status(RaftError.ESTATEMACHINE, "%s", failed));
            return;
        }
        work = new StoreMember.Work(work.commands() + count - before, work.snapshots());
        proposers.forEach(proposer -> proposer.run(Status.OK()));
        if (bytesSinceCheckpoint >= CHECKPOINT_BYTES) {
            bytesSinceCheckpoint = 0;
            askForSnapshot.run();
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        Path snapshot = Path.of(writer.getPath());
        Path files = snapshot.resolve("checkpoint");
        try (Checkpoint checkpoint = Checkpoint.create(db())) {
            checkpoint.createCheckpoint(files.toString());
            try (Stream<Path> all = Files.list(files)) {
                all.forEach(file -> writer.addFile(snapshot.relativize(file).toString()));
            }
            done.run(Status.OK());
        } catch (RocksDBException | IOException failed) {
            done.run(new Status(RaftError.EIO, "%s", failed));
        }
    }

    @Override
    public synchronized boolean onSnapshotLoad(SnapshotReader reader) {
        long began = System.nanoTime();
        try {
            empty();
            for (String name : reader.listFiles()) {
                Path file = Path.of(reader.getPath(), name);
                if (name.endsWith(".sst")) { // RocksDB never changes a table file
                    Files.createLink(directory.resolve(file.getFileName()), file);
                } else {
                    Files.copy(file, directory.resolve(file.getFileName()));
                }
            }
            count = Rocks.count(db());
        } catch (RocksDBException | IOException failed) {
            throw new IllegalStateException("cannot load " + reader.getPath(), failed);
        }
        work = new StoreMember.Work(work.commands(), work.snapshots() + 1);
        firstRestore.complete(new JoinMember.Restore(began, System.nanoTime()));
        return true;
    }

    synchronized void preload(long keys, int valueBytes) throws RocksDBException {
        RocksImport.generate(db(), options, directory, keys, valueBytes);
    }

    Future<JoinMember.Restore> firstRestore() {
        return firstRestore;
    }

    synchronized byte[] get(long key) throws RocksDBException {
        return Rocks.orEmpty(db().get(Rocks.bytes(key)));
    }

    StoreMember.Work work() {
        return work;
    }

    /** Opens the store at its first use, so that a start with a checkpoint opens only one. */
    private synchronized RocksDB db() throws RocksDBException {
        RocksDB open = db;
        if (open == null) {
            open = RocksDB.open(options, directory.toString());
            db = open;
        }
        return open;
    }

    private synchronized void empty() throws IOException {
        RocksDB open = db;
        if (open != null) {
            open.close();
            db = null;
        }
        FileUtils.deleteDirectory(directory.toFile());
        Files.createDirectories(directory);
    }
}
