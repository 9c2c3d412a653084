package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Discovery;
import io.reactorraft.internal.discovery.Deployment.Pod;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class RolloutReadinessTest {

    private static final Duration PATIENCE = Deployment.SETTLE.multipliedBy(RolloutReadiness.PATIENCE_IN_SETTLE_TIMES);
    private static final Duration ALMOST = PATIENCE.minusSeconds(2);
    private static final Duration LONG = Duration.ofMinutes(11);

    private final Deployment pods = new Deployment();
    private final Pod old = pods.bootstrap(1).get(0);

    @BeforeEach
    void write() {
        pods.await(old.node.propose("kept"));
    }

    private void staysUnready(Pod pod, Duration time) {
        pods.pass(time);
        assertThat(pod.isReady()).isFalse();
    }

    private void becomesReadyWithTheState(Pod pod) {
        pods.until(pod::isReady);
        assertThat(pod.state.words).containsExactly("kept");
    }

    @Test
    void aNewInstanceWaitsOutANetworkThatFails() {
        pods.isolate(old);
        Pod pod = pods.start();

        staysUnready(pod, LONG);
        assertThat(pod.alarm(Alarm.Kind.NOT_FOUNDED)).contains(old.address, "not ready", "first-rollout=true");

        pods.heal();
        becomesReadyWithTheState(pod);
    }

    @Test
    void aFirstRolloutGoesOnBesideSilentInstancesAfterItsPatience() {
        pods.isFirstRollout = true;
        Pod pod = pods.add(1);
        pods.hanging.addAll(pods.listed);
        pods.start(pod);

        staysUnready(pod, PATIENCE);
        pods.pass(Duration.ofSeconds(6));

        assertThat(pod.isReady()).isTrue();
        assertThat(pod.alarm(Alarm.Kind.NOT_FOUNDED)).doesNotContain("not ready");
    }

    @Test
    void evenAFirstRolloutWaitsForAsLongAsAHandshakeIsRefused() {
        pods.isFirstRollout = true;
        pods.clusterId = "other";
        Pod pod = pods.start();

        staysUnready(pod, PATIENCE.multipliedBy(2));
        assertThat(pod.alarm(Alarm.Kind.NOT_FOUNDED)).contains(old.address, "cluster id", "not ready");
        pods.hanging.add(old.address);
        staysUnready(pod, ALMOST);

        old.delete();
        pods.until(pod::isReady);
    }

    @Test
    void evenAFirstRolloutWaitsForAsLongAsALeaderCalls() {
        pods.isFirstRollout = true;
        pods.hanging.add(old.address);

        Pod pod = pods.start();

        staysUnready(pod, PATIENCE.multipliedBy(2));
        assertThat(pod.alarm(Alarm.Kind.NOT_FOUNDED)).contains("a group with a leader calls");
    }

    @Test
    void aFirstRolloutWaitsOutAnEmptyListAndSpendsNoPatienceOnFailedLookUps() {
        pods.isFirstRollout = true;
        Pod pod = pods.add(1);
        Discovery sound = pod.list;
        pods.listed.clear();
        pods.start(pod);

        staysUnready(pod, PATIENCE.dividedBy(4));
        pod.list = () -> Mono.error(new IllegalStateException("server failure"));
        staysUnready(pod, PATIENCE);
        pod.list = sound;
        staysUnready(pod, PATIENCE.dividedBy(4));

        pods.listed.addAll(Set.of(old.address, pod.address));
        becomesReadyWithTheState(pod);
    }

    @Test
    void onlyAFirstRolloutIsReadyBesideAClosedPort() {
        old.kill();
        Pod ordinary = pods.start();
        pods.isFirstRollout = true;
        Pod declared = pods.start();

        pods.pass(RolloutReadiness.MIN_WAIT.plusSeconds(2));

        assertThat(declared.isReady()).isTrue();
        staysUnready(ordinary, LONG);
    }

    @Test
    void aNewInstanceWaitsOutAnOldListThatLacksAllMembers() {
        Pod pod = pods.add(1);
        pods.listed.remove(pod.address);
        pod.list = () -> Mono.just(Set.of(pod.address));
        pods.start(pod);

        staysUnready(pod, Deployment.SETTLE.minusSeconds(2));

        pods.listed.add(pod.address);
        pod.list = old.list;
        becomesReadyWithTheState(pod);
    }
}
