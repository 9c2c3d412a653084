package io.reactorraft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.MemoryLog;
import io.reactorraft.MemoryNetwork;
import io.reactorraft.TestContext;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.state.Machines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The order of a stop, whatever its steps do. */
class NodeStopTest {

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final MemoryNetwork network = new MemoryNetwork(time);
    private final MemoryLog log = new MemoryLog(time, "n1");
    private final NodeComponents<String, Long> parts =
            NodeComponents.of(TestContext.of(time, network, log), Machines.of(new VirtualCluster.Journal("n1")));
    private final NodeStop stop = new NodeStop(parts, new NodeStart<>(parts));
    private final List<String> steps = new ArrayList<>();

    @Test
    void whatFailsBeforeTheEndKeepsNobodyFromBeingToldAndNothingOpen() {
        end(Mono.<Void>fromRunnable(() -> steps.add("left"))
                .then(Mono.error(new IllegalStateException("nobody expected this"))));
    }

    @Test
    void whatHangsBeforeTheEndIsLeftBehind() {
        end(Mono.<Void>fromRunnable(() -> steps.add("left")).then(stop.within(1, Mono.never())));
    }

    private void end(Mono<Void> leave) {
        Told<Void> stopped = Told.of(stop.run(leave, Mono.fromRunnable(() -> steps.add("told"))));
        time.advanceTimeBy(Duration.ofSeconds(10));
        assertThat(stopped.done()).isTrue();
        assertThat(stopped.failed()).isFalse();
        assertThat(steps).containsExactly("left", "told");
        assertThat(network.closed).containsExactly("n1");
        assertThat(log.isClosed()).isTrue();
    }
}
