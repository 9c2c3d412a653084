package io.reactorraft.peers.store;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.reactorraft.benchmarks.load.JoinMember;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.peers.SofaJRaft;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.rocksdb.RocksDBException;

/**
 * A member of SOFAJRaft that fsyncs its log, on a {@link CheckpointMachine}.
 *
 * <p>It opens RocksDB with the same options as Reactor Raft. The two systems run one after the other, because RocksDB
 * continues to compact long after the writes.
 */
public final class SofaJRaftStore implements JoinMember {
    private static final int ATTEMPTS_TO_ADMIT = 10;

    private final CheckpointMachine machine;
    private final RaftGroupService service;
    private final Node node;
    /** A leader that took checkpoints during a long transfer would drop the log that the new member needs, and send it another copy. */
    private volatile boolean admitting;

    public SofaJRaftStore(Place place) throws IOException {
        System.setProperty("logging.path", place.data().toString()); // Bolt would log to the home directory
        Rocks.loadLibrary(place);
        CompletableFuture<Node> started = new CompletableFuture<>();
        machine = new CheckpointMachine(place.data().resolve("stores"), () -> {
            if (!admitting) {
                started.join().snapshot(null);
            }
        });
        NodeOptions options = SofaJRaft.options(place.data());
        options.setSnapshotUri(place.data().resolve("snapshots").toString());
        options.setInitialConf(place.isMember() ? new Configuration(SofaJRaft.peers(place)) : new Configuration());
        options.setFsm(machine);
        PeerId self = new PeerId(Place.HOST, place.port(place.index(), 0));
        service = new RaftGroupService("store", self, options, SofaJRaft.serverOnLoopback(self), true);
        node = service.start(false);
        started.complete(node);
    }

    @Override
    public boolean leads() {
        return node.isLeader();
    }

    @Override
    public CompletionStage<?> write(byte[] command) {
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        node.apply(new Task(ByteBuffer.wrap(command), SofaJRaft.completing(applied)));
        return applied;
    }

    @Override
    public CompletionStage<byte[]> get(long key) {
        CompletableFuture<byte[]> value = new CompletableFuture<>();
        node.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                try {
                    if (status.isOk()) {
                        value.complete(machine.get(key));
                    } else {
                        value.completeExceptionally(new IOException(status.toString()));
                    }
                } catch (RocksDBException failed) {
                    value.completeExceptionally(failed);
                }
            }
        });
        return value;
    }

    /** The leader gives up if the new member is silent for an election timeout, which happens in a new JVM. */
    @Override
    public void admit(int member, int port) {
        admitting = true;
        for (int attempt = 1; ; attempt++) {
            CompletableFuture<Boolean> added = new CompletableFuture<>();
            node.addPeer(new PeerId(Place.HOST, port), SofaJRaft.completing(added));
            try {
                added.join();
                admitting = false;
                return;
            } catch (CompletionException failed) {
                if (attempt == ATTEMPTS_TO_ADMIT) {
                    throw failed;
                }
            }
        }
    }

    @Override
    public void remove(int member, int port) {
        CompletableFuture<Boolean> removed = new CompletableFuture<>();
        node.removePeer(new PeerId(Place.HOST, port), SofaJRaft.completing(removed));
        removed.join();
    }

    @Override
    public void stop() throws InterruptedException {
        service.shutdown();
        service.join();
    }

    @Override
    public void preload(long keys, int valueBytes) throws RocksDBException {
        machine.preload(keys, valueBytes);
    }

    @Override
    public Future<Restore> firstRestore() {
        return machine.firstRestore();
    }

    @Override
    public Work work() {
        return machine.work();
    }
}
