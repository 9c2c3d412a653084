package io.reactorraft.peers.microraft;

import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.statemachine.StateMachine;
import io.microraft.store.sqlite.RaftSqliteStore;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A member of MicroRaft. */
public final class MicroRaftWrites implements Contender.Writes, Contender.Reads {
    private static final byte[] NOTHING = new byte[0];

    private final RaftNode node;

    public MicroRaftWrites(Place place) throws IOException {
        List<RaftEndpoint> members = IntStream.range(0, Place.MEMBERS)
                .<RaftEndpoint>mapToObj(member -> new Endpoint(Place.id(member)))
                .toList();
        TcpTransport transport = new TcpTransport(place);
        // Heartbeats are set in whole seconds. Their timeout is long enough for the turns of other systems on the same
        // cores.
        RaftConfig config = RaftConfig.newBuilder()
                .setLeaderElectionTimeoutMillis(1000)
                .setLeaderHeartbeatPeriodSecs(1)
                .setLeaderHeartbeatTimeoutSecs(5)
                .build();
        node = RaftNode.newBuilder()
                .setGroupId(Codec.GROUP)
                .setLocalEndpoint(members.get(place.index()))
                .setInitialGroupMembers(members)
                .setConfig(config)
                .setTransport(transport)
                .setStateMachine(new Counter())
                .setModelFactory(Codec.MODEL)
                .setStore(RaftSqliteStore.create(
                        place.data().resolve("raft.sqlite").toFile(), Codec.MODEL, new Codec()))
                .build();
        transport.start(node);
        node.start().join();
    }

    @Override
    public boolean leads() {
        return node.getLocalEndpoint().equals(node.getTerm().getLeaderEndpoint());
    }

    @Override
    public CompletionStage<?> write(byte[] command) {
        return node.replicate(command);
    }

    @Override
    public CompletionStage<?> read() {
        return node.query(NOTHING, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty());
    }

    /** Counts commands and touches their bytes. */
    private static final class Counter implements StateMachine {
        private long count;
        private long sum;

        @Override
        public @Nullable Object runOperation(long commitIndex, Object operation) {
            byte[] b = (byte[]) operation;
            if (b.length > 0) {
                sum += b[0];
                count++;
            }
            return null;
        }

        @Override
        public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
            chunks.accept(ByteBuffer.allocate(16).putLong(count).putLong(sum).array());
        }

        @Override
        public void installSnapshot(long commitIndex, List<Object> chunks) {
            ByteBuffer b = ByteBuffer.wrap((byte[]) chunks.get(0));
            count = b.getLong();
            sum = b.getLong();
        }

        @Override
        public Object getNewTermOperation() {
            return NOTHING;
        }
    }
}
