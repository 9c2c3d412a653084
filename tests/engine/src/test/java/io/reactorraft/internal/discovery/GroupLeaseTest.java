package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Alarm;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.internal.discovery.record.JoinOrTakeover;
import io.reactorraft.internal.discovery.record.StaleGroupWatch;
import io.reactorraft.internal.groupstore.LeaseTimes;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

@Tag("slow")
class GroupLeaseTest {

    private final Deployment pods = new Deployment();
    private final SwitchedStore store = new SwitchedStore(new InMemoryGroupStore());

    @BeforeEach
    void useTheStore() {
        pods.store = store;
    }

    private void pass(int seconds) {
        pods.pass(Duration.ofSeconds(seconds));
    }

    @Test
    void aGroupBeginsAtOnceWithoutARecord() {
        Pod pod = pods.start();
        pass(1);

        assertThat(pod.leads()).isTrue();
        assertThat(pod.isReady()).isTrue();
        assertThat(pod.node.status().alarms()).isEmpty();
    }

    @Test
    void anIdleGroupCallsTheStoreOnceASecond() {
        List<Pod> all = pods.bootstrap(7);
        pass(15);
        store.calls = 0;

        pass(60);

        assertThat(store.calls).isBetween(59, 61);
        assertThat(all).allMatch(pod -> pod.group().store().orElseThrow().hasLease());
    }

    @Test
    void aGroupStopsServingWithoutTheStoreAndGoesOnWithIt() {
        List<Pod> all = pods.bootstrap(3);
        Pod leader = pods.leader();
        AtomicInteger atWork = new AtomicInteger();
        leader.node
                .whileLeader(
                        term -> Mono.never().doFirst(atWork::incrementAndGet).doOnCancel(atWork::decrementAndGet))
                .subscribe();
        store.isAway = true;
        pass(5);
        assertThat(atWork).hasValue(1);

        pass(3);
        assertThat(atWork).hasValue(0);
        for (Pod pod : all) {
            assertThatThrownBy(() -> pods.await(pod.node.propose("refused")))
                    .hasMessageContaining("connection refused");
            assertThatThrownBy(() -> pods.await(pod.node.read(() -> true))).hasMessageContaining("connection refused");
            assertThat(pod.alarm(Alarm.Kind.NO_LEASE)).contains("connection refused");
        }

        pass(120);
        store.isAway = false;
        pass(2);
        assertThat(atWork).hasValue(1);
        assertThat(all)
                .allMatch(pod -> pod.groups.size() == 1
                        && pod.state.words.isEmpty()
                        && pod.node.status().alarms().isEmpty());
    }

    @Test
    void aGroupGetsALeaderThatReachesTheStore() {
        pods.bootstrap(1);
        pods.store = new SwitchedStore(store.records);
        Pod learner = pods.start();
        pods.until(learner::isReady);

        store.isAway = true;
        pass(8);

        assertThat(learner.leads()).isTrue();
        assertThat(learner.groups).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aGroupOfTwoGoesOnWithEitherMember(int dying) {
        List<Pod> two = pods.bootstrap(2);
        Pod survivor = two.get(1 - dying);
        pass(2);
        pods.await(two.get(dying).node.propose("kept"));
        two.get(dying).kill();

        pass(3);
        pods.await(survivor.node.propose("alone"));

        assertThat(survivor.state.words).containsExactly("kept", "alone");
        assertThat(survivor.groups).hasSize(1);
    }

    @Test
    void aGroupIsContinuedByTheSurvivorAndNotByANewcomer() {
        List<Pod> three = pods.bootstrap(3);
        pods.await(three.get(1).node.propose("kept"));
        pass(1);
        three.get(0).kill();
        three.get(2).kill();
        Pod newcomer = pods.start();

        pass(7);
        assertThat(pods.pods).noneMatch(Pod::leads);
        pass(8);

        assertThat(newcomer.state.words).containsExactly("kept");
        assertThat(newcomer.groups).singleElement().matches(group -> !group.byThisInstance());
    }

    @Test
    void aNewcomerWaitsALimitedTimeForASurvivorWhoseWorkHangs() {
        List<Pod> three = pods.bootstrap(3);
        three.get(1).group().onMembershipEnd(Mono::never);
        three.get(0).kill();
        three.get(2).kill();
        Pod newcomer = pods.start();

        pods.pass(LeaseTimes.LEASE.plus(JoinOrTakeover.MAX_YIELD).minusSeconds(1));
        assertThat(newcomer.alarm(Alarm.Kind.NOT_FOUNDED)).contains(three.get(1).address);
        pass(3);

        assertThat(newcomer.leads()).isTrue();
    }

    @Test
    void aGroupRemovesAMemberThatStaysSilent() {
        List<Pod> two = pods.bootstrap(2);
        two.get(1).kill();

        pods.pass(StaleGroupWatch.GONE_AFTER.minusSeconds(2));
        assertThat(two.get(0).node.membership().members()).hasSize(2);
        pass(8);

        assertThat(two.get(0).node.membership().members()).hasSize(1);
    }

    @Test
    void anInstanceWithACopyOfTheStoreCannotJoinTheGroup() {
        Pod production = pods.bootstrap(1).get(0);
        SwitchedStore copy = new SwitchedStore(new InMemoryGroupStore());
        store.dump("").forEach(copy::put);
        pods.await(production.node.propose("private"));
        pass(10);

        pods.store = copy;
        Pod staging = pods.start();
        pods.until(staging::leads);
        pass(10);

        assertThat(staging.state.words).isEmpty();
        assertThat(production.leads()).isTrue();
        assertThat(production.node.membership().members()).hasSize(1);
    }

    @Test
    void aNewcomerThatCannotReachTheGroupStaysUnready() {
        Pod member = pods.bootstrap(1).get(0);
        pods.isolate(member);
        Pod newcomer = pods.start();

        pass(300);

        assertThat(newcomer.isReady()).isFalse();
        assertThat(newcomer.alarm(Alarm.Kind.NOT_FOUNDED)).contains(member.address, "must reach each other");
    }

    @Test
    void aGroupRaisesAnAlarmAndKeepsItsStateIfTheRecordIsDeleted() {
        Pod pod = pods.bootstrap(1).get(0);
        pods.await(pod.node.propose("kept"));

        store.delete("");
        pods.until(() -> pod.groups.size() == 2);

        assertThat(pod.alarm(Alarm.Kind.STORE_TURNED_BACK)).contains("may be repeated");
        assertThat(pod.group().hasAllClaims()).isFalse();
        assertThat(pod.state.words).containsExactly("kept");
    }

    @Test
    void aNewcomerStaysUnreadyBesideAMemberThatCannotReachTheStore() {
        pods.bootstrap(1);
        store.isAway = true;
        pass(8);
        pods.store = new SwitchedStore(store.records);

        Pod newcomer = pods.start();
        pass(20);

        assertThat(newcomer.isReady()).isFalse();
    }

    /** The one pod is restarted beside a laptop that reaches it, and that it cannot reach. */
    private Pod laptopAfterItsPodHasStopped() {
        Pod pod = pods.bootstrap(1).get(0);
        Pod laptop = pods.startUnreachable();
        pass(30);
        pods.await(pod.node.stop());
        pods.pass(JoinOrTakeover.UNREACHABLE_YIELD.minusSeconds(10));
        assertThat(laptop.leads()).isFalse();
        assertThat(laptop.alarm(Alarm.Kind.NOT_FOUNDED)).contains(laptop.address + ", could not reach each other");
        return laptop;
    }

    @Test
    void aGroupIsNotBegunByAnInstanceThatTheLastGroupCouldNotReach() {
        Pod laptop = laptopAfterItsPodHasStopped();
        Pod next = pods.start();
        pass(300);

        assertThat(next.leads()).isTrue();
        assertThat(laptop.groups).isEmpty();
    }

    @Test
    void aGroupIsNotBegunByAnInstanceThatNeverReachedTheLastGroup() {
        Pod pod = pods.bootstrap(1).get(0);
        Pod laptop = pods.start();
        pods.isolate(laptop);
        pass(60);
        pods.await(pod.node.stop());
        pass(60);

        Pod next = pods.start();
        pass(300);

        assertThat(next.leads()).isTrue();
        assertThat(laptop.groups).isEmpty();
    }

    @Test
    void anInstanceThatWasUnreachableBeginsAGroupIfNoOtherInstanceComes() {
        Pod laptop = laptopAfterItsPodHasStopped();

        pods.until(laptop::leads);
    }
}
