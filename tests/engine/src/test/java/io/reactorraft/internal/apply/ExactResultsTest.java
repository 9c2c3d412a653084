package io.reactorraft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.ExactNumbers;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Session;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.machine.Step;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** With an exact codec, a proposer gets the same answer on every member. The result of a command is the command. */
class ExactResultsTest {
    private static final long DECODED = 1_000;

    /** Shows which method has decoded a result, and how often. */
    private static final Codec<Long> RESULTS = new ExactNumbers(1) {
        @Override
        public Long decodeResult(ByteBuffer bytes) {
            return DECODED + decode(bytes);
        }
    };

    private final VirtualCluster cluster = new VirtualCluster(1, 3);
    private final List<Counter> counters =
            Stream.generate(Counter::new).limit(3).toList();
    private List<RaftNode<Long, Long>> nodes = List.of();

    /** Has no dry run, which would refuse the command. A real result may differ from that of the dry run. */
    private static final class Counter extends PureMachine<Long, Long, Long> {
        Counter() {
            super(0L);
        }

        @Override
        public Step<Long, Long> apply(Long count, Committed<Long> entry) {
            return new Step<>(count + 1, entry.command());
        }

        @Override
        public void tryOut(Committed<Long> entry) {}

        @Override
        public Codec<Long> stateCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> commandCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> resultCodec() {
            return RESULTS;
        }
    }

    @BeforeEach
    void start() {
        cluster.network.askPeers();
        nodes = Stream.of(0, 1, 2)
                .map(n -> cluster.create("n" + (n + 1), new Machines<>(counters.get(n), Map.of())))
                .toList();
        nodes.forEach(node -> Told.of(node.start()));
        cluster.pass(Duration.ofSeconds(4));
    }

    @Test
    void everyProposerGetsTheDecodedResult() {
        for (RaftNode<Long, Long> node : nodes) {
            assertThat(told(node.propose(5L)).value().result()).isEqualTo(DECODED + 5);
            Session<Long, Long> session = told(node.session()).value();
            assertThat(told(session.propose(6L)).value().result()).isEqualTo(DECODED + 6);
        }
    }

    @Test
    void aResultThatWouldNotComeBackFailsItsProposerAndHaltsNobody() {
        for (RaftNode<Long, Long> node : nodes) {
            Mono<Applied<Long>> once = told(node.session()).value().propose(-1L);

            assertThat(told(once).error())
                    .isInstanceOf(RaftException.OutcomeUnknown.class)
                    .hasMessageContainingAll("applied at index", "the sign would be lost");
            assertThat(told(once).error())
                    .as("a retry is not given null in place of the result")
                    .isInstanceOf(RaftException.OutcomeUnknown.class)
                    .hasMessageContaining("its result could not be encoded");
        }
        cluster.pass(Duration.ofSeconds(1));

        assertThat(counters).allSatisfy(counter -> assertThat(counter.state()).isEqualTo(3));
        assertThat(nodes).allSatisfy(node -> assertThat(node.status().alarms()).isEmpty());
    }

    private <T> Told<T> told(Mono<T> call) {
        return Told.of(call).after(cluster);
    }
}
