package io.reactorraft.peers;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import io.reactorraft.benchmarks.load.GroupMember;
import io.reactorraft.benchmarks.load.Place;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rocksdb.NativeLibraryLoader;

/**
 * SOFAJRaft with fsync, and with all that its groups can share: the timers, the RPC server and the threads that send entries. It has no log
 * for many groups, so each group has a RocksDB of its own. It takes no snapshots.
 *
 * <p>The default buffer sizes are divided among the groups. {@code RocksDbSharedLogStorage} is not used, because it
 * belongs to Apache Ignite's fork.
 *
 * <p>With 100 groups, the heartbeat interval is one second and the election timeout 10 s. The defaults of both systems
 * are a tenth of these values. With them, SOFAJRaft's heartbeats keep two cores busy, and its groups lose their
 * leaders. {@code --jvm=-Djraft.electionMillis=1000} restores the defaults. With 100 groups, its thread pools for
 * callbacks must also be enlarged. A pool with the default limit of 64 threads can reject a task, and some writes then
 * never complete.
 *
 * <p>Reactor Raft has its default settings. The two systems run one after the other, because the heartbeats of one
 * would slow down the other. The number of writes in flight is the total of all processes. After each measurement,
 * every group must have applied each acknowledged write exactly once.
 */
public final class SofaJRaftGroups implements GroupMember {
    /**
     * A heartbeat comes ten times as often. One group has the default of a second, which is also ours. A hundred groups get ten seconds,
     * because their heartbeats alone would keep two cores busy, and they would keep losing their leaders.
     */
    private static final int ELECTION_MILLIS =
            Integer.getInteger("jraft.electionMillis", 100 * Math.min(100, Math.max(10, GroupMember.count())));

    // The defaults are made for one group. Many groups divide them, or a hundred would take gigabytes and thousands of
    // threads.
    private static final int MIN_RING_SLOTS = 2048;
    private static final long MIN_WRITE_BUFFER_BYTES = 4 << 20;
    private static final int MIN_RPC_THREADS = 3;
    private static final int MAX_TASKS_OF_A_SENDER = 32_768;

    private final int groups = GroupMember.count();
    private final List<PeerId> peers;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Counter> counters = new ArrayList<>();

    public SofaJRaftGroups(Place place) throws IOException {
        // Bolt would log to the home directory, and RocksDB would leave its library in the temporary directory.
        System.setProperty("logging.path", place.data().toString());
        NativeLibraryLoader.getInstance().loadLibrary(place.data().toString());
        divideWriteBuffer();
        peers = SofaJRaft.peers(place);
        PeerId self = peers.get(place.index());
        RpcServer server = SofaJRaft.serverOnLoopback(self);
        FixedThreadsExecutorGroup senders = DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
                Runtime.getRuntime().availableProcessors(), "senders", MAX_TASKS_OF_A_SENDER, true);
        for (int group = 0; group < groups; group++) {
            String name = "group-" + group;
            Counter counter = new Counter();
            NodeOptions options = options(Files.createDirectories(place.data().resolve(name)));
            options.setFsm(counter);
            options.setAppendEntriesExecutors(senders);
            counters.add(counter);
            nodes.add(new RaftGroupService(name, self.copy(), options, server, true).start(false));
        }
    }

    private void divideWriteBuffer() {
        var family = StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions();
        family.setWriteBufferSize(Math.max(MIN_WRITE_BUFFER_BYTES, family.writeBufferSize() / groups));
        StorageOptionsFactory.registerRocksDBColumnFamilyOptions(RocksDBLogStorage.class, family);
    }

    private NodeOptions options(Path directory) {
        NodeOptions options = SofaJRaft.options(directory);
        options.setInitialConf(new Configuration(peers));
        options.setElectionTimeoutMs(ELECTION_MILLIS);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        options.setSharedTimerPool(true);
        options.setRpcProcessorThreadPoolSize(
                Math.max(MIN_RPC_THREADS, options.getRpcProcessorThreadPoolSize() / groups));
        RaftOptions raft = options.getRaftOptions();
        raft.setDisruptorBufferSize(
                Math.max(MIN_RING_SLOTS, Integer.highestOneBit(raft.getDisruptorBufferSize() / groups)));
        return options;
    }

    @Override
    public boolean leadsGroup(int group) {
        return nodes.get(group).isLeader();
    }

    @Override
    public CompletionStage<?> write(int group, byte[] command) {
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        nodes.get(group).apply(new Task(ByteBuffer.wrap(command), SofaJRaft.completing(applied)));
        return applied;
    }

    @Override
    public CompletionStage<Long> applied(int group) {
        return CompletableFuture.completedFuture(counters.get(group).published);
    }

    @Override
    public void handOver(int group) {
        nodes.get(group).transferLeadershipTo(peers.get(GroupMember.preferredLeader(group)));
    }

    Node node(int group) {
        return nodes.get(group);
    }

    /** The index of the last command that this member has applied. */
    long lastCommand(int group) {
        return counters.get(group).lastIndex;
    }

    /** Counts commands and touches a byte of each. */
    private static final class Counter extends StateMachineAdapter {
        private long count;
        private long sum;
        private volatile long published;
        private volatile long lastIndex;

        @Override
        public void onApply(Iterator entries) {
            long index = lastIndex;
            for (; entries.hasNext(); entries.next()) {
                index = entries.getIndex();
                ByteBuffer command = entries.getData();
                sum += command.get(command.position());
                count++;
                Closure proposer = entries.done();
                if (proposer != null) {
                    proposer.run(Status.OK());
                }
            }
            published = count;
            lastIndex = index;
        }

        @Override
        public String toString() {
            return count + " commands with the sum " + sum;
        }
    }
}
