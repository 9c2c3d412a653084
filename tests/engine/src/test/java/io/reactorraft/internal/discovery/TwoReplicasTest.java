package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.reactorraft.Alarm;
import io.reactorraft.GroupBegan;
import io.reactorraft.LogLines;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.internal.discovery.record.ReadinessAfterVote;
import io.reactorraft.internal.leadership.TieBreaker;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Two replicas in a store, through failovers and outages of that store, rollouts and stalls. */
class TwoReplicasTest {

    private final Deployment pods = new Deployment();
    private final InMemoryGroupStore records = new InMemoryGroupStore();
    private final List<SwitchedStore> ways = List.of(new SwitchedStore(records), new SwitchedStore(records));

    /** The leader and its follower. Each has its own way to the store. */
    private List<Pod> startTwo() {
        pods.store = ways.get(0);
        Pod leader = pods.bootstrap(1).get(0);
        pods.store = ways.get(1);
        Pod follower = pods.start();
        pods.until(follower::isReady);
        pods.await(leader.node.propose("shared"));
        pass(2_000);
        return List.of(leader, follower);
    }

    private void pass(long millis) {
        pods.pass(Duration.ofMillis(millis));
    }

    /** The near replica continues alone, and writes. The store then loses all that, and only the far replica reaches the store. */
    private void failOver(List<Pod> two, int near, long failoverMillis) {
        Map<String, GroupStore.Versioned> standby = ways.get(0).dump("");
        ways.get(1 - near).isAway = true;
        pods.isolate(two.get(near));
        pass(1_500);
        pods.await(two.get(near).node.propose("near"));
        ways.get(near).isAway = true;
        ways.get(0).delete("");
        standby.forEach(ways.get(0)::put);
        pass(failoverMillis);
        ways.get(1 - near).isAway = false;
        pods.until(() -> two.get(1 - near).leads() && Deployment.voters(two.get(1 - near)) == 1);
        pods.await(two.get(1 - near).node.propose("far"));
    }

    private void heal(List<Pod> two) {
        ways.forEach(way -> way.isAway = false);
        pods.heal();
        pods.until(() -> two.stream().allMatch(pod -> Deployment.voters(pod) == 2)
                && two.get(0).state.words.equals(two.get(1).state.words));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aVoterThatMayHaveMissedAFailoverBeginsANewGroup(int near) {
        List<Pod> two = startTwo();
        failOver(two, near, 4_000);

        assertThat(two.get(1 - near).groups).hasSize(2);
        assertThat(two.get(1 - near).node.status().leadership().term())
                .isGreaterThan(two.get(near).node.status().leadership().term());

        heal(two);
        assertThat(two.get(near).state.words).containsExactly("shared", "far");
        assertThat(two.get(near).alarm(Alarm.Kind.STORE_TURNED_BACK)).isNotEmpty();
        assertThat(pods.savedFiles.values()).containsExactly(List.of("shared", "near"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theLoserOfAFailoverWithinTheWindowSavesItsStateAndRejoins(int near) {
        List<Pod> two = startTwo();
        failOver(two, near, 0);
        assertThat(two).allMatch(pod -> pod.leads() && pod.groups.size() == 1);

        heal(two);

        assertThat(two).filteredOn(Pod::leads).hasSize(1);
        assertThat(pods.savedFiles).hasSize(1);
        assertThat(List.of(
                        two.get(0).state.words,
                        pods.savedFiles.values().iterator().next()))
                .containsExactlyInAnyOrder(List.of("shared", "near"), List.of("shared", "far"));
        assertThat(two).anyMatch(pod -> !pod.alarm(Alarm.Kind.STORE_TURNED_BACK).isEmpty());
        assertThat(two).noneMatch(pod -> pod.alarm(Alarm.Kind.TWO_HISTORIES).contains("data directory"));
    }

    @Test
    void theLoserOfAFailoverWithinTheWindowDoesNotReplaceTheSavedStateAtItsStop() {
        List<Pod> two = startTwo();
        failOver(two, 0, 0);

        ways.get(0).isAway = false;
        pods.await(two.get(0).node.stop());
        pods.await(two.get(1).node.stop());
        Pod next = pods.start();
        pods.until(next::leads);

        assertThat(next.state.words).containsExactly("shared", "far");
    }

    @Test
    void aFormerLeaderContinuesAloneAtOnceAlthoughTheVotersHaveChangedSinceItsLastWrite() {
        List<Pod> two = startTwo();
        pods.await(two.get(0).node.transferLeadership(two.get(1).node.id()));
        Pod third = pods.start();
        pods.until(() -> Deployment.voters(two.get(0)) == 3);
        pods.await(third.node.stop());
        pass(3_000);

        two.get(1).kill();
        pass(300);

        assertThat(two.get(0).leads()).isTrue();
    }

    @Test
    void aLeaderNameThatAnEarlierReleaseHasCopiedIntoALaterTermDoesNotCount() {
        Pod leader = startTwo().get(0);
        long term = leader.node.status().leadership().term();

        ways.get(0)
                .edit(record -> record.setLeader(
                        record.getLeader().toBuilder().setTerm(term - 1).setId("former")));
        pass(10_000);

        assertThat(leader.leads()).isTrue();
        assertThat(ways.get(0).record().getLeader().getId()).isEqualTo(leader.node.id());
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {0, 1})
    void aRefusedTieBreakLogsEachReasonOnce(int dying) {
        List<Pod> two = startTwo();
        List<ILoggingEvent> log = LogLines.of(TieBreaker.class, () -> {
            ways.forEach(way -> way.isAway = true);
            two.get(dying).kill();
            pass(6_000);
        });

        assertThat(log)
                .extracting(ILoggingEvent::getFormattedMessage)
                .satisfiesExactly(
                        first -> assertThat(first).contains("does not continue without", "connection refused"),
                        second -> assertThat(second).contains("failover", "from the last 4 s"));
        ways.forEach(way -> way.isAway = false);
        Pod survivor = two.get(1 - dying);
        pods.until(() -> survivor.groups.size() == 2);

        assertThat(survivor.groups.get(1).origin()).isNotEqualTo(GroupBegan.Origin.EMPTY);
        assertThat(survivor.state.words).containsExactly("shared");
    }

    @Test
    void aVoterThatHasContinuedAloneRaisesNoAlarmAboutAMajority() {
        List<Pod> two = startTwo();
        ways.forEach(way -> way.isAway = true);
        pass(30_000);
        // The leader breaks the tie, and its renewals take longer than its next look at the voters.
        ways.get(0).isAway = false;
        int[] writes = {0};
        ways.get(0).aroundWrite = (name, write) ->
                ways.get(0).record().getWhole().getIdsCount() == 1 && ++writes[0] < 9
                        ? Mono.error(new IllegalStateException("read-only"))
                        : write;
        two.get(1).kill();

        pods.until(() -> {
            assertThat(two.get(0).alarm(Alarm.Kind.NO_MAJORITY)).isEmpty();
            return two.get(0).leads() && Deployment.voters(two.get(0)) == 1;
        });
        assertThat(two.get(0).groups).hasSize(1);
        assertThat(writes[0]).isGreaterThanOrEqualTo(9);
    }

    @Test
    void aReadyNewcomerOutlastsTheKillOfTheOldInstance() {
        pods.store = ways.get(0);
        Pod old = pods.bootstrap(1).get(0);
        Pod newcomer = pods.start();

        pods.until(newcomer::isReady);
        old.kill();
        pass(1_000);

        assertThat(newcomer.leads()).isTrue();
        assertThat(newcomer.groups).hasSize(1);
    }

    @Test
    void aNewcomerThatGetsNoVoteIsReadyAfterALimitedTime() {
        pods.maxVoters = 1;
        pods.store = ways.get(0);
        pods.bootstrap(1);
        pods.maxVoters = 3;
        Pod newcomer = pods.start();
        pods.await(newcomer.node.ready());

        pods.pass(ReadinessAfterVote.MAX_WAIT.minusMillis(200));
        assertThat(newcomer.isReady()).isFalse();
        pass(400);
        assertThat(newcomer.isReady()).isTrue();
    }

    @Test
    void aNewcomerWithoutADueVoteIsReadyAtOnce() {
        pods.store = ways.get(0);
        pods.bootstrap(3);
        Pod fourth = pods.start();

        pods.await(fourth.node.ready());

        assertThat(fourth.isReady()).isTrue();
    }

    @Test
    void aFollowerThatKeepsStallingWaitsLongerAndLongerForItsVote() {
        List<Pod> two = startTwo();
        ways.get(1).isAway = true;
        int losses = 0;
        for (int stall = 0; stall < 20; stall++) {
            boolean votes = Deployment.voters(two.get(0)) == 2;
            pods.isolate(two.get(1));
            pass(1_200);
            losses += votes && Deployment.voters(two.get(0)) == 1 ? 1 : 0;
            pods.heal();
            pass(600);
        }

        assertThat(losses).isBetween(2, 5);
        pods.until(() -> Deployment.voters(two.get(0)) == 2);
    }
}
