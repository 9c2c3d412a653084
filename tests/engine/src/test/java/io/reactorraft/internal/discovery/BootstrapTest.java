package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Alarm;
import io.reactorraft.Discovery;
import io.reactorraft.Ending;
import io.reactorraft.GroupBegan;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.internal.discovery.list.JoinOrBootstrap;
import io.reactorraft.spi.Metric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

class BootstrapTest {

    private final Deployment pods = new Deployment();

    @Test
    void instancesBootstrapOneEmptyGroupOnceTheLastOneHasSettled() {
        Pod first = pods.start();
        pods.pass(Duration.ofSeconds(5));
        List<Pod> all = List.of(first, pods.start(), pods.start());

        pods.pass(Deployment.SETTLE.minusMillis(1));
        assertThat(all).noneMatch(Pod::leads);
        assertThat(first.alarm(Alarm.Kind.NOT_FOUNDED)).contains("10.0.0.2:7001 has not been without a group");
        pods.awaitGroup(all);

        GroupBegan began = first.groups.get(0);
        assertThat(began.origin()).isEqualTo(GroupBegan.Origin.EMPTY);
        assertThat(all)
                .allSatisfy(
                        pod -> assertThat(pod.groups).extracting(GroupBegan::id).containsExactly(began.id()));
        assertThat(all).filteredOn(pod -> pod.groups.get(0).byThisInstance()).hasSize(1);
        assertThat(all).allSatisfy(pod -> assertThat(pod.node.status().alarms()).isEmpty());
        assertThat(pods.leader().node.status().leadership().term())
                .isGreaterThan(began.time().toEpochMilli());
        assertThat(pods.counts).containsEntry(Metric.BOOTSTRAPS_EMPTY, 1L);
    }

    @Test
    void instancesJoinARunningGroupWithoutSettlingAndAreReadyOnceTheyHaveCaughtUp() {
        pods.await(pods.bootstrap(1).get(0).node.propose("kept"));
        Pod newcomer = pods.add(1);
        long before = pods.time.now(TimeUnit.MILLISECONDS);

        pods.start(newcomer);
        pods.until(() -> newcomer.group().status().readyToServe());

        assertThat(newcomer.state.words).containsExactly("kept");
        assertThat(pods.time.now(TimeUnit.MILLISECONDS) - before).isLessThan(3_000);
    }

    @Test
    void instancesWhoseOldListLacksAllMembersJoinTheMemberThatCallsBeforeTheyAreReady() {
        pods.await(pods.bootstrap(1).get(0).node.propose("kept"));
        Pod newcomer = pods.add(1);
        newcomer.list = () -> Mono.just(Set.of(newcomer.address));

        pods.start(newcomer);
        pods.until(() -> newcomer.group().status().readyToServe());

        assertThat(newcomer.state.words).containsExactly("kept");
    }

    @Test
    void instancesWaitForASilentAddressUntilAnyInstanceGetsAWaiver() {
        pods.isFirstRollout = true;
        pods.listed.add("10.9.9.9:7001");
        List<Pod> all = List.of(pods.start(), pods.start());
        Pod worse = all.stream().max(Comparator.comparing(pod -> pod.node.id())).orElseThrow();
        pods.pass(Deployment.SETTLE.multipliedBy(3));

        assertThat(all)
                .noneMatch(Pod::leads)
                .allMatch(pod -> pod.group().status().readyToServe());
        assertThat(worse.alarm(Alarm.Kind.NOT_FOUNDED))
                .contains(
                        "10.9.9.9:7001 is listed and does not answer",
                        "--force",
                        "bootstrapWithout(\"10.9.9.9:7001\")");
        assertThatThrownBy(() -> pods.await(worse.node.propose("early")))
                .cause()
                .isInstanceOf(RaftException.NotLeader.class)
                .hasMessageContaining("10.9.9.9:7001");
        assertThatThrownBy(() -> pods.await(worse.group().bootstrapWithout("10.9.9.8")))
                .hasMessageContaining("10.9.9.9:7001");

        pods.await(worse.group().bootstrapWithout(" 10.9.9.9 "));
        pods.awaitGroup(all);

        assertThatThrownBy(() -> pods.await(worse.group().bootstrapWithout("10.9.9.9")))
                .hasMessageContaining("waits for nobody");
    }

    @Test
    void anInstanceAsksALimitedNumberOfAddressesAtATimeAndTheRestInTurn() {
        IntStream.rangeClosed(0, DiscoveryRequests.MAX_AT_ONCE)
                .forEach(host -> pods.listed.add("10.9.9." + host + ":7001"));
        pods.hanging.addAll(pods.listed);
        Pod pod = pods.start();

        pods.until(() -> pod.hangingRequests > 0);
        assertThat(pod.hangingRequests).isEqualTo(DiscoveryRequests.MAX_AT_ONCE);
        pods.pass(DiscoveryRequests.TIMEOUT);
        assertThat(pod.hangingRequests).isOne();
        pods.pass(DiscoveryRequests.TIMEOUT);

        assertThat(pod.group().status().waitsFor()).hasSize(DiscoveryRequests.MAX_AT_ONCE + 1);
    }

    @Test
    void instancesGiveNoVoteToALearnerThatHasHalted() {
        List<Pod> voters = pods.bootstrap(3);
        Pod halted = pods.start();
        pods.awaitGroup(pods.pods);
        halted.state.isBroken = true;
        pods.await(pods.leader().node.propose("word"));
        pods.pass(Deployment.SETTLE);

        voters.stream().filter(pod -> !pod.leads()).findFirst().orElseThrow().kill();
        pods.pass(Deployment.SETTLE.multipliedBy(3));

        assertThat(pods.leader().node.membership().members())
                .filteredOn(member -> member.address().equals(halted.address))
                .singleElement()
                .matches(Member::learner);
    }

    @Test
    void instancesForgetAWaiverInTime() {
        pods.listed.addAll(List.of("10.9.9.8:7001", "10.9.9.9:7001"));
        List<Pod> all = List.of(pods.start(), pods.start());
        pods.await(all.get(0).group().bootstrapWithout("10.9.9.9"));

        pods.pass(WaivedAddresses.LIFE.plus(Deployment.SETTLE));
        pods.listed.remove("10.9.9.8:7001");
        pods.pass(Deployment.SETTLE);

        assertThat(all).noneMatch(Pod::leads);
    }

    @Test
    void aWaiverOutlastsAnOlderListThatLacksItsAddress() {
        Pod pod = startWithWaiverOfOneOfTwoSilentAddresses();

        pods.listed.remove("10.9.9.9:7001");
        pods.pass(Deployment.SETTLE.dividedBy(2));
        pods.listed.add("10.9.9.9:7001");
        pods.listed.remove("10.9.9.8:7001");

        pods.until(pod::leads);
    }

    @Test
    void aWaiverEndsIfTheListLacksItsAddressAfterTheSettleTime() {
        Pod pod = startWithWaiverOfOneOfTwoSilentAddresses();

        pods.listed.remove("10.9.9.9:7001");
        pods.pass(Deployment.SETTLE.multipliedBy(2));
        pods.listed.add("10.9.9.9:7001");
        pods.listed.remove("10.9.9.8:7001");
        pods.pass(Deployment.SETTLE);

        assertThat(pod.leads()).isFalse();
        assertThat(pod.alarm(Alarm.Kind.NOT_FOUNDED)).contains("10.9.9.9:7001 is listed and does not answer");
    }

    private Pod startWithWaiverOfOneOfTwoSilentAddresses() {
        pods.listed.addAll(List.of("10.9.9.8:7001", "10.9.9.9:7001"));
        Pod pod = pods.start();
        pods.pass(Deployment.SETTLE);
        pods.await(pod.group().bootstrapWithout("10.9.9.9"));
        return pod;
    }

    /** The founder's clock may have been ahead, and the next group must issue higher fencing tokens. */
    @Test
    void anInstanceWaitsAfterAFounderHasDiedThatItsFailingLookUpsNeverNamed() {
        List<Pod> byRank = addTwoByRank();
        Pod founder = byRank.get(0);
        Pod survivor = byRank.get(1);
        Discovery sound = survivor.list;
        pods.listed.remove(founder.address);
        pods.start(survivor);
        pods.pass(JoinOrBootstrap.PAUSE);
        survivor.list = () -> Mono.error(new IllegalStateException("server failure"));
        pods.listed.add(founder.address);
        pods.start(founder);
        pods.until(founder::leads);

        founder.delete();
        survivor.list = sound;

        pods.pass(Deployment.SETTLE.minus(JoinOrBootstrap.PAUSE));
        assertThat(survivor.groups).isEmpty();
        assertThat(survivor.alarm(Alarm.Kind.NOT_FOUNDED))
                .contains("answered an instance with a better rank, and waits for its settle time of 10 s again");
        pods.until(survivor::leads);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3_500})
    void aBetterInstanceThatTheListHasDroppedDoesNotHoldUpTheBootstrap(int lookUpMillis) {
        List<Pod> byRank = addTwoByRank();
        Discovery sound = byRank.get(1).list;
        byRank.get(1).list = () -> sound.addresses().delayElement(Duration.ofMillis(lookUpMillis), pods.time);
        byRank.forEach(pods::start);
        pods.pass(JoinOrBootstrap.PAUSE);
        pods.listed.add("10.9.9.9:7001");
        pods.listed.remove(byRank.get(0).address);
        pods.pass(Deployment.SETTLE.multipliedBy(2));

        pods.listed.remove("10.9.9.9:7001");
        pods.pass(Deployment.SETTLE.minus(JoinOrBootstrap.PAUSE));

        assertThat(byRank.get(1).groups).extracting(GroupBegan::byThisInstance).containsExactly(true);
    }

    @Test
    void aBetterInstanceThatOnlyItsOwnListNamesDoesNotHoldUpTheBootstrap() {
        List<Pod> byRank = addTwoByRank();
        Pod better = byRank.get(0);
        Pod worse = byRank.get(1);
        better.list = () -> Mono.just(Set.of(better.address, worse.address, "10.9.9.9:7001"));
        pods.listed.remove(better.address);
        pods.start(better);
        pods.pass(Deployment.SETTLE);

        pods.start(worse);

        pods.until(worse::leads);
    }

    private List<Pod> addTwoByRank() {
        return Stream.of(pods.add(1), pods.add(1))
                .sorted(Comparator.comparing(pod -> pod.node.id()))
                .toList();
    }

    @Test
    void instancesThatAreListedOnlyOnceTheyAreReadyNeverBootstrap() {
        pods.isFirstRollout = true;
        Pod pod = pods.add(1);
        pods.listed.clear();
        pods.start(pod);

        pods.pass(Deployment.SETTLE
                .multipliedBy(RolloutReadiness.PATIENCE_IN_SETTLE_TIMES)
                .minusSeconds(1));
        assertThat(pod.group().status().readyToServe()).isFalse();
        pods.until(() -> pod.group().status().readyToServe());
        assertThat(pod.alarm(Alarm.Kind.NOT_LISTED)).contains(pod.address, "publishNotReadyAddresses");
        pods.listed.add(pod.address);
        pods.pass(Deployment.SETTLE.multipliedBy(3));

        assertThat(pod.leads()).isFalse();
        assertThat(pod.alarm(Alarm.Kind.NOT_FOUNDED)).contains("publishNotReadyAddresses");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void instancesThatAreListedOnlyAfterASlowStartOfTheApplicationNeverBootstrap(boolean tellsOfItsReadiness) {
        pods.isFirstRollout = true;
        Pod pod = pods.add(1);
        pods.listed.clear();
        pods.start(pod);
        Runnable tell = tellsOfItsReadiness ? pod.group()::readinessChanged : () -> {};
        tell.run();
        pods.pass(Deployment.SETTLE.multipliedBy(2L * RolloutReadiness.PATIENCE_IN_SETTLE_TIMES));

        tell.run();
        pods.pass(Deployment.SETTLE);
        pods.listed.add(pod.address);
        pods.pass(Deployment.SETTLE.multipliedBy(3));

        assertThat(pod.leads()).isFalse();
        assertThat(pod.alarm(Alarm.Kind.NOT_FOUNDED)).contains("publishNotReadyAddresses");
    }

    /** Before the instance is ready, and long after. */
    @ParameterizedTest
    @ValueSource(ints = {2, RolloutReadiness.PATIENCE_IN_SETTLE_TIMES + InstanceList.SETTLE_TIMES_AFTER_READINESS + 1})
    void instancesWhoseListComesLateSettleAnew(int settleTimes) {
        pods.isFirstRollout = true;
        Pod pod = pods.add(1);
        pods.listed.clear();
        pods.start(pod);
        pod.group().readinessChanged();
        pods.pass(Deployment.SETTLE.multipliedBy(settleTimes));

        pods.listed.add(pod.address);

        pods.pass(Deployment.SETTLE.minusMillis(1));
        assertThat(pod.leads()).isFalse();
        pods.until(pod::leads);
        assertThat(pod.node.status().alarms()).isEmpty();
    }

    @Test
    void instancesOfDifferentApplicationsRaiseAnAlarmWhileTheyShareAGroup() {
        pods.bootstrap(1); // names no application, as earlier releases do
        pods.tags = Map.of(Discovery.APPLICATION_TAG, "orders");
        Pod orders = pods.start();
        pods.pass(Deployment.SETTLE);
        assertThat(orders.node.status().alarms()).isEmpty();

        pods.tags = Map.of(Discovery.APPLICATION_TAG, "billing");
        Pod billing = pods.start();
        pods.pass(Deployment.SETTLE);
        assertThat(pods.pods)
                .allSatisfy(pod ->
                        assertThat(pod.alarm(Alarm.Kind.MIXED_APPLICATIONS)).contains("[billing, orders]", "'test'"));

        pods.await(billing.node.stop());
        pods.until(() -> orders.node.status().alarms().isEmpty());
    }

    @Test
    void instancesSayWhatIsWrongWithTheListAndGoOnOnceItWorks() {
        Pod pod = pods.add(1);
        Discovery sound = pod.list;
        pods.start(pod);
        Set<String> tooMany = IntStream.rangeClosed(0, InstanceList.MAX_ADDRESSES)
                .mapToObj(port -> "host:" + port)
                .collect(Collectors.toSet());
        Map<String, Discovery> broken = Map.of(
                "server failure", () -> Mono.error(new IllegalStateException("server failure")),
                "no answer within 4 s", Mono::never,
                "without a list", Mono::empty,
                "more than 1024", () -> Mono.just(tooMany),
                "'10.0.0.1', which is not host:port", () -> Mono.just(Set.of("10.0.0.1")));

        broken.forEach((reason, list) -> {
            pod.list = list;
            pods.pass(Deployment.SETTLE);
            assertThat(pod.alarm(Alarm.Kind.NOT_LISTED)).contains(reason);
            assertThat(pod.leads()).isFalse();
        });
        pod.list = sound;

        pods.until(pod::leads);
        assertThat(pod.node.status().alarms()).isEmpty();
    }

    @Test
    void instancesOfTwoVersionsBeginWithTheVersionThatAllKnow() {
        for (int newer = 0; newer < 2; newer++) { // one of the two is the founder
            Deployment mixed = new Deployment();
            List<Pod> all = List.of(mixed.start(mixed.add(2 - newer)), mixed.start(mixed.add(1 + newer)));
            mixed.awaitGroup(all);
            mixed.pass(Duration.ofSeconds(35));

            assertThat(mixed.await(mixed.leader().node.propose("word")).result())
                    .isEqualTo("version 1");
            assertThat(all)
                    .allSatisfy(pod -> assertThat(pod.node.status().alarms()).isEmpty());
        }
    }

    @Test
    void instancesThatPrepareToStopNeitherJoinNorAgreeToABootstrap() {
        Pod leaving = pods.start();
        Pod other = pods.start();
        pods.await(leaving.node.prepareToStop());

        pods.pass(Deployment.SETTLE.multipliedBy(2));
        assertThat(other.alarm(Alarm.Kind.NOT_FOUNDED)).contains(leaving.address + " is stopping");
        pods.listed.remove(leaving.address);
        pods.until(other::leads);
        pods.pass(Deployment.SETTLE);

        assertThat(other.node.membership().members()).hasSize(1);
    }

    @Test
    void instancesRefuseChangesOfTheMembersByHand() {
        Pod pod = pods.bootstrap(1).get(0);

        assertThatThrownBy(() -> pods.await(pod.node.membership().add(Member.voter("x", "x:1"))))
                .hasMessageContaining("manages its members by itself");
    }

    @Test
    void instancesStopInEveryPhaseAndLeaveNoDirectory() {
        Pod unstarted = pods.add(1);
        pods.await(unstarted.node.stop());
        pods.listed.clear();
        Pod searching = pods.start();
        pods.await(searching.node.stop());
        pods.listed.clear();
        Pod member = pods.bootstrap(1).get(0);
        List<String> calls = new ArrayList<>();
        CompletableFuture<Void> work = member.node
                .whileLeader(leadership -> Mono.never().doOnCancel(() -> calls.add("cancelled")))
                .then()
                .toFuture();

        pods.await(member.node.stop());

        assertThat(work).isCompleted();
        assertThat(calls).containsExactly("cancelled");
        assertThat(pods.directories).isEmpty();
        assertThat(pods.pods).allSatisfy(pod -> {
            assertThat(pods.await(pod.node.closed())).isEqualTo(Ending.STOPPED);
            assertThat(pods.await(pod.node.leadership().last()).leaderId()).isNull();
            assertThatThrownBy(() -> pods.await(pod.node.propose("late")))
                    .hasCauseInstanceOf(RaftException.Stopped.class);
        });
    }

    @Test
    void aNewGroupBeginsAPartInTheVersionThatIsWanted() {
        Deployment withPart = new Deployment();
        withPart.parts = () -> {
            Words part = new Words(3);
            part.wanted = 2;
            return Map.of("words", part);
        };

        assertThat(withPart.bootstrap(2))
                .flatMap(pod -> pod.node.status().parts())
                .extracting(part -> part.version())
                .containsExactly(2, 2);
    }

    @Test
    void aNewGroupBeginsAPartInItsFirstVersion() {
        Deployment withPart = new Deployment();
        withPart.parts = () -> {
            Words part = new Words(3);
            part.wanted = 2;
            part.first = 3;
            return Map.of("words", part);
        };

        assertThat(withPart.bootstrap(2))
                .flatMap(pod -> pod.node.status().parts())
                .extracting(part -> part.version())
                .containsExactly(3, 3);
    }
}
