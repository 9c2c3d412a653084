package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.DiscoveryStatus;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import reactor.core.publisher.Mono;

/** An application whose node does not get the state fails, rather than become ready. */
class NodeRunnerTest {

    private final RaftNode<?, ?> node = Mockito.mock(RaftNode.class);

    private NodeRunner runnerIn(DiscoveryStatus.Phase phase, Duration startTimeout) {
        SelfManagedGroup group = Mockito.mock(SelfManagedGroup.class);
        Mockito.when(group.status())
                .thenReturn(new DiscoveryStatus(phase, "id", "own", false, List.of("own"), List.of(), null, List.of()));
        Mockito.when(node.selfManaged()).thenReturn(Optional.of(group));
        Mockito.when(node.status()).thenReturn(Mockito.mock(RaftStatus.class));
        Mockito.when(node.start()).thenReturn(Mono.empty());
        Mockito.when(node.ready()).thenReturn(Mono.never());
        Shutdown shutdown = Mockito.mock(Shutdown.class);
        Mockito.when(shutdown.stopping()).thenReturn(Mono.empty());
        return new NodeRunner(
                node, new NodeRunner.Timeouts(startTimeout, Duration.ZERO, false), shutdown, null, failure -> {});
    }

    @Test
    @Tag("slow")
    void theStartTimeoutEndsAJoin() {
        assertThatThrownBy(runnerIn(DiscoveryStatus.Phase.JOINING, Duration.ofMillis(100))::awaitReadyToServe)
                .hasMessageContaining("has not caught up");
    }

    @Test
    void aNodeThatFailsInItsSearchFailsTheStart() {
        NodeRunner runner = runnerIn(DiscoveryStatus.Phase.SEARCHING, Soon.LIMIT);
        Mockito.when(node.closed()).thenReturn(Mono.error(new IllegalStateException("the port is taken")));
        Mockito.when(node.stop()).thenReturn(Mono.empty());
        runner.awaitOpened();
        try {
            assertThatThrownBy(runner::awaitReadyToServe).hasMessageContaining("the port is taken");
        } finally {
            runner.destroy();
        }
    }
}
