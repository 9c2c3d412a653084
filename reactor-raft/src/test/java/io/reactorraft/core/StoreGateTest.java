package io.reactorraft.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Payload;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class StoreGateTest {
    private static final ByteString WRITE = Payload.newBuilder()
            .setBody(ByteString.copyFromUtf8("write"))
            .build()
            .toByteString();
    private static final ByteString HEARTBEAT =
            Payload.newBuilder().setEndsWithGroup(true).build().toByteString();

    private final Cluster cluster = Cluster.of(3, config -> config.hasStore(true));
    private final TestNode leader = cluster.elect(1);

    private static StoreGate gateOf(TestNode node) {
        return Objects.requireNonNull(node.raw().storeGate());
    }

    private long propose(ByteString data) {
        leader.raw().propose(List.of(data));
        cluster.settle();
        return leader.raw().lastIndex();
    }

    @Test
    void aWriteAndAllAfterItWaitForTheStore() {
        long before = propose(HEARTBEAT);
        long write = propose(WRITE);
        long after = propose(HEARTBEAT);
        assertThat(leader.raw().commitIndex()).isEqualTo(before);
        assertThat(gateOf(leader).isAwaited()).isTrue();

        gateOf(leader).stored(write);
        cluster.settle();

        assertThat(cluster.node(2).raw().commitIndex()).isEqualTo(after);
        assertThat(gateOf(leader).isAwaited()).isFalse();
    }

    @Test
    void onlyWhatAQuorumHoldsMayBeStored() {
        long held = propose(WRITE);
        cluster.isolate(leader);

        propose(WRITE);

        assertThat(gateOf(leader).storableIndex()).isEqualTo(held);
    }

    @Test
    void theNextLeaderWaitsForAWriteOfAnEarlierTerm() {
        long write = propose(WRITE);
        leader.raw().transferLeadership("n2");
        cluster.settle();
        TestNode next = cluster.node(2);
        assertThat(next.raw().commitIndex()).isEqualTo(write - 1);

        gateOf(next).stored(write);

        assertThat(next.raw().commitIndex()).isEqualTo(write + 1);
    }

    @Test
    void aLowerStoredIndexClosesTheGateAgain() {
        gateOf(leader).stored(Long.MAX_VALUE);
        long unstored = propose(WRITE);

        gateOf(leader).stored(0);
        propose(WRITE);

        assertThat(leader.raw().commitIndex()).isEqualTo(unstored);
    }
}
