package io.reactorraft.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.RealNode;
import io.reactorraft.VirtualCluster;
import io.reactorraft.spi.StartRefusedException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/** A state machine object belongs to one node of a group. */
class StateMachineUseTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    private final VirtualCluster.Journal machine = new VirtualCluster.Journal("n1");

    private RaftNode<String, Long> node() {
        return new RealNode<>(machine, RealNode.quick()).node;
    }

    private static void start(RaftNode<String, Long> node) {
        StepVerifier.create(node.start().then(node.ready())).expectComplete().verify(SOON);
    }

    private static void assertRefused(RaftNode<String, Long> node, String why) {
        StepVerifier.create(node.start())
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(RaftException.Stopped.class)
                        .hasMessageContaining(why)
                        .cause()
                        .isInstanceOfSatisfying(
                                StartRefusedException.class,
                                refused ->
                                        assertThat(refused.kind()).isEqualTo(StartRefusedException.Kind.STATE_MACHINE)))
                .verify(SOON);
    }

    @Test
    void aSecondNodeIsRefusedAtOnceAndAfterTheFirstOneHasEnded() {
        RaftNode<String, Long> first = node();
        start(first);
        assertRefused(node(), "serves default/n1: pass a new Journal for each node");
        StepVerifier.create(first.propose("one"))
                .expectNextCount(1)
                .expectComplete()
                .verify(SOON);
        StepVerifier.create(first.stop()).expectComplete().verify(SOON);
        assertRefused(node(), "holds the state of default/n1, which has ended");
        assertThat(machine.commands).containsExactly("one");
    }

    @Test
    void aStateMachineThatWasGivenNothingMayServeTheNextNode() {
        for (int i = 0; i < 2; i++) {
            RaftNode<String, Long> node = node();
            start(node);
            StepVerifier.create(node.stop()).expectComplete().verify(SOON);
        }
    }

    @Test
    void nodesThatOnlyElectALeaderHaveNoStateToMix() {
        ElectionOnly nothing = new ElectionOnly();
        Machines.of(nothing).take("a", "a/n1");
        assertThatCode(() -> Machines.of(nothing).take("a", "a/n2")).doesNotThrowAnyException();
    }

    /** One that only hands commands on, for instance. */
    @Test
    void aStateMachineMayServeSeveralGroups() {
        Machines.of(machine).take("a", "a/n1");
        assertThatCode(() -> Machines.of(machine).take("b", "b/n1")).doesNotThrowAnyException();
        assertThatThrownBy(() -> Machines.of(machine).take("b", "b/n2")).hasMessageContaining("serves b/n1");
    }
}
