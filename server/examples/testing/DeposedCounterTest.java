import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.testkit.SimulatedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class DeposedCounterTest {
    @Test
    void goesOnElsewhere() {
        var cluster = SimulatedCluster.of(Counter::new).start(42);
        var old = cluster.leader();
        cluster.advance(Duration.ofSeconds(1)); // until all members have joined the new group
        cluster.isolate(old.id());
        cluster.advance(Duration.ofSeconds(5));
        Mono<Applied<Long>> added = cluster.leader().propose(3L).cache();
        added.subscribe();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(added.block(Duration.ZERO).result()).isEqualTo(3);
    }
}
