package io.reactorraft.internal.apply;

import static io.reactorraft.VirtualCluster.Journal.HALF;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.state.Machines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** That a member fails on an entry now does not prove that it failed on it before its restart. */
class UndoneAfterNewFailureTest {
    private static final Duration ELECTIONS = Duration.ofSeconds(10);

    private final VirtualCluster cluster = new VirtualCluster(452, 3);

    @Test
    void aMemberThatHadAcknowledgedTheEntryRaisesTheAlarmAlthoughItFailsOnItAfterItsRestart() {
        cluster.network.askPeers();
        cluster.started();
        Told.of(cluster.node("n1").transferLeadership("n1"));
        cluster.pass(ELECTIONS);
        long index = Told.of(cluster.node("n1").propose(HALF + " for n2 n3"))
                .after(cluster)
                .value()
                .index();
        cluster.pass(Duration.ofSeconds(1));
        cluster.kill("n1");
        cluster.pass(ELECTIONS);
        Told<Void> skip = Told.of(cluster.node("n2").skip(index, Set.of("n1")));
        cluster.pass(ELECTIONS);
        assertThat(skip.done()).isTrue();

        RaftNode<String, Long> restarted = cluster.create("n1", Machines.of(new OnBrokenDisk()));
        Told.of(restarted.start());
        cluster.pass(ELECTIONS);

        assertThat(restarted.status().appliedIndex()).isGreaterThan(index);
        assertThat(restarted.status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.WRITE_UNDONE);
            assertThat(alarm.message()).contains("index " + index + ", which this member may have applied");
        });
    }

    /** Fails on every command. */
    private static final class OnBrokenDisk implements StateMachine<String, Long> {
        @Override
        public Codec<String> commandCodec() {
            return Codec.utf8();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }

        @Override
        public Long apply(Committed<String> entry) {
            throw new UncheckedIOException(new IOException("the disk is broken"));
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(Codec.utf8().encode("nothing"));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.then();
        }
    }
}
