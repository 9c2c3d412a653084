package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A priority in a group that manages itself. */
@Tag("slow")
class PriorityWithDiscoveryTest {
    private final Deployment pods = new Deployment();

    private Pod joinWithPriority() {
        pods.leaderPriority = 1;
        Pod preferred = pods.start();
        pods.awaitGroup(pods.pods);
        return preferred;
    }

    private void assertStays(Pod leader) {
        long term = leader.node.status().leadership().term();
        pods.pass(Duration.ofSeconds(40));
        assertThat(leader.leads()).isTrue();
        assertThat(leader.node.status().leadership().term()).isEqualTo(term);
    }

    /** The second and the fourth instance are learners, and get a vote first. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theInstanceWithThePriorityLeadsOnceTheGuardLetsIt(int others) {
        pods.bootstrap(others);
        Pod first = pods.leader();
        AtomicBoolean declines = new AtomicBoolean(true);
        first.node.aroundPriorityHandover((heir, handover) -> declines.get() ? Mono.empty() : handover);
        Pod preferred = joinWithPriority();
        assertStays(first);

        declines.set(false);
        pods.pass(Duration.ofSeconds(12));

        assertStays(preferred);
        assertThat(pods.pods).allMatch(pod -> pod.groups.size() == 1);
    }

    @Test
    void anInstanceThatDoesNotReachTheStoreIsPassedOver() {
        InMemoryGroupStore records = new InMemoryGroupStore();
        pods.store = new SwitchedStore(records);
        pods.bootstrap(2);
        Pod first = pods.leader();
        SwitchedStore ofPreferred = new SwitchedStore(records);
        pods.store = ofPreferred;
        Pod preferred = joinWithPriority();

        ofPreferred.isAway = true;
        assertStays(first);

        ofPreferred.isAway = false;
        pods.pass(Duration.ofSeconds(8));
        assertStays(preferred);
    }
}
