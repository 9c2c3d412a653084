package io.reactorraft.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Reads that come before the node has its state, or its connections. */
class ReadsAtTheStartTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void staleReadsWaitForWhatTheDiskHolds(boolean inASnapshot) {
        VirtualCluster cluster = new VirtualCluster(181, 1).started();
        for (int i = 0; i < 5; i++) {
            Told.of(cluster.node("n1").propose("w" + i)).after(cluster).value();
        }
        if (inASnapshot) {
            Told.of(cluster.node("n1").snapshot()).after(cluster).value();
        }
        cluster.node("n1").stop().subscribe();
        cluster.pass(SECOND.multipliedBy(10));

        cluster.snapshots("n1").findsAfter(Mono.delay(SECOND, cluster.time).then());
        Told<Integer> read = staleRead(cluster);
        cluster.pass(SECOND.dividedBy(2));
        assertThat(read.done()).isFalse();
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(read.value()).isEqualTo(5);
    }

    @Test
    void anEmptyDiskIsNothingToWaitFor() {
        VirtualCluster cluster = new VirtualCluster(182, 3);
        assertThat(staleRead(cluster).after(cluster).value()).isZero();
    }

    @Test
    void aDroppedReadIsSentAgainWhenTheConnectionToTheLeaderComesUp() {
        VirtualCluster cluster = new VirtualCluster(183, 3).priority("n1", 1).started();
        cluster.pass(SECOND);
        cluster.kill("n2");
        cluster.network.lose(message -> message.getType() == MessageType.MSG_READ_INDEX);
        Told<?> ready = Told.of(cluster.start("n2").ready());
        for (int step = 0;
                step < 500 && cluster.node("n2").status().leadership().leaderId() == null;
                step++) {
            cluster.pass(Duration.ofMillis(10));
        }
        assertThat(cluster.node("n2").status().leadership().leaderId()).isEqualTo("n1");
        cluster.network.lose(message -> false);

        cluster.network.tellMet("n2", Member.newBuilder().setId("n3").build());
        assertThat(ready.after(cluster).done()).isFalse();
        cluster.network.tellMet("n2", Member.newBuilder().setId("n1").build());

        assertThat(ready.after(cluster).done() && !ready.failed()).isTrue();
    }

    private static Told<Integer> staleRead(VirtualCluster cluster) {
        RaftNode<String, Long> node = cluster.start("n1");
        return Told.of(node.read(Consistency.STALE, () -> cluster.applied("n1").size()));
    }
}
