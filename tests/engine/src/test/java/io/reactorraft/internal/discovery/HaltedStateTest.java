package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.reactorraft.Alarm;
import io.reactorraft.LogLines;
import io.reactorraft.internal.apply.HaltedState;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A group in a store loses no acknowledged write because a command halts its members, and keeps no half of that command. */
class HaltedStateTest {

    private final Deployment pods = new Deployment();
    private final SwitchedStore store = new SwitchedStore(new InMemoryGroupStore());

    @BeforeEach
    void useTheStore() {
        pods.store = store;
    }

    private void pass(int seconds) {
        pods.pass(Duration.ofSeconds(seconds));
    }

    /** Returns the index of the write, which no snapshot has yet. */
    private long write(Pod pod, String word) {
        return pods.await(pod.node.propose(word)).index();
    }

    private void poison() {
        assertThat(pods.outcome(pods.leader().node.propose("poison"))).isCompletedExceptionally();
    }

    private void stop(List<Pod> all) {
        pods.await(Flux.fromIterable(all).flatMap(pod -> pod.node.stop()).then());
    }

    private List<String> wordsOfTheNextGroup() {
        return pods.bootstrap(1).get(0).state.words;
    }

    private static boolean isHalted(Pod pod) {
        return !pod.alarm(Alarm.Kind.APPLIER_HALTED).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void instancesThatHaveAllHaltedSaveTheirWritesAtAnImmediateStop(int count) {
        List<Pod> all = pods.bootstrap(count);
        write(all.get(0), "kept");
        poison();
        stop(all);

        assertThat(wordsOfTheNextGroup()).containsExactly("kept");
    }

    @Test
    void aHaltedLeaderNotesItsHaltWithoutWaitingForAStop() {
        Pod pod = pods.bootstrap(1).get(0);
        write(pod, "kept");
        poison();
        pass(2);

        pod.kill();

        assertThat(wordsOfTheNextGroup()).containsExactly("kept");
    }

    /** A member that is elected after its halt renews no lease, so the group ends although nobody stops. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void instancesThatHaveAllHaltedBeginTheNextGroupWithTheirWrites(int count) {
        List<Pod> all = pods.bootstrap(count);
        write(all.get(0), "kept");
        poison();

        pods.until(() -> all.stream().allMatch(pod -> pod.groups.size() == 2));

        assertThat(all).allSatisfy(pod -> assertThat(pod.state.words).containsExactly("kept"));
    }

    @Test
    void aHaltedLeaderNotesItsHaltOnceTheStoreIsBack() {
        Pod pod = pods.bootstrap(1).get(0);
        write(pod, "kept");
        poison();
        store.isAway = true;
        pass(20);
        store.isAway = false;
        pass(15);
        pod.kill();

        assertThat(wordsOfTheNextGroup()).containsExactly("kept");
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {1, 2, 3})
    void aRolloutReplacesInstancesThatHaveAllHalted(int count) {
        List<Pod> old = pods.bootstrap(count);
        write(old.get(0), "kept");
        poison();

        List<Pod> next = old.stream()
                .map(leaving -> {
                    Pod newcomer = pods.start();
                    pass(5);
                    stop(List.of(leaving));
                    return newcomer;
                })
                .toList();
        pods.awaitGroup(next);
        write(next.get(0), "later");
        pass(1);

        assertThat(next).allSatisfy(pod -> assertThat(pod.state.words).containsExactly("kept", "later"));
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({
        "2,true,true",
        "2,true,false",
        "2,false,true",
        "2,false,false",
        "3,true,true",
        "3,true,false",
        "3,false,true",
        "3,false,false"
    })
    void theStateOfOneHaltedInstanceNeverReplacesANewerOne(int count, boolean haltsLeader, boolean stopsFirst) {
        List<Pod> all = pods.bootstrap(count);
        Pod halted = all.stream()
                .filter(pod -> pod.leads() == haltsLeader)
                .findFirst()
                .orElseThrow();
        List<Pod> healthy = all.stream().filter(pod -> !pod.equals(halted)).toList();
        halted.state.ownPoison = "odd";
        write(halted, "kept");
        pods.await(healthy.get(0).node.propose("odd").onErrorComplete()); // a leader that halts reports no outcome
        pods.until(() -> isHalted(halted) && healthy.stream().anyMatch(Pod::leads));
        write(healthy.get(0), "later");

        stop(stopsFirst ? List.of(halted) : healthy);
        stop(stopsFirst ? healthy : List.of(halted));

        assertThat(wordsOfTheNextGroup()).containsExactly("kept", "odd", "later");
    }

    @Test
    void aLearnerSavesWhatItHasAppliedIfItsLeaderHasHalted() {
        pods.maxVoters = 1;
        List<Pod> all = pods.bootstrap(2);
        Pod leader = pods.leader();
        Pod learner = all.get(1 - all.indexOf(leader));
        leader.state.ownPoison = "odd";
        pods.await(learner.node.propose("odd").onErrorComplete());
        pods.until(() -> learner.state.words.contains("odd"));

        stop(List.of(learner));
        stop(List.of(leader));

        assertThat(wordsOfTheNextGroup()).containsExactly("odd");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aHaltThatTheStoreHasNotHeardOfNeedsASkip(int count) {
        List<Pod> all = pods.bootstrap(count);
        Pod survivor = all.stream().filter(pod -> !pod.leads()).findFirst().orElseThrow();
        long poison = write(survivor, "kept") + 1;
        poison();
        store.isAway = true;
        pods.until(() -> isHalted(survivor));
        all.stream().filter(pod -> !pod.equals(survivor)).forEach(Pod::kill);
        pass(30);
        store.isAway = false;

        pods.until(() -> survivor.alarm(Alarm.Kind.STORE_UNREADABLE).contains("skip(" + poison + ")"));
        pods.await(survivor.node.skip(poison));
        pods.until(() -> survivor.groups.size() == 2);

        assertThat(survivor.state.words).containsExactly("kept");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aSkipStillFreesTheInstances(int count) {
        List<Pod> all = pods.bootstrap(count);
        long poison = write(all.get(0), "kept") + 1;
        poison();
        pass(4);

        pods.await(all.get(0).node.skip(poison));
        pods.until(() -> all.stream().allMatch(pod -> pod.node.status().alarms().isEmpty()));
        write(all.get(0), "later");
        pass(1);
        assertThat(all).allSatisfy(pod -> assertThat(pod.state.words).containsExactly("kept", "later"));
        assertThat(all).allMatch(pod -> pod.groups.size() == 1);

        poison();
        stop(all);
        assertThat(wordsOfTheNextGroup()).containsExactly("kept", "later");
    }

    @Test
    void aHaltedLeaderDoesNotMarkTheEndOfItsGroup() {
        Pod pod = pods.bootstrap(1).get(0);
        poison();
        stop(List.of(pod));

        Pod next = pods.start();
        pass(3);

        assertThat(next.groups).isEmpty();
    }

    @Test
    void aStopWaitsForASkipThatRebuildsTheState() {
        Pod pod = pods.bootstrap(1).get(0);
        long poison = write(pod, "kept") + 1;
        pod.state.endOfRestore = Mono.error(new IllegalStateException("so that only the stop can save"));
        poison();
        pass(1);
        pod.state.endOfRestore = Mono.delay(Duration.ofSeconds(8), pods.time).then();
        pod.node.skip(poison).onErrorComplete().subscribe();
        pass(1);
        stop(List.of(pod));

        assertThat(wordsOfTheNextGroup()).containsExactly("kept");
    }

    @Test
    void aStopWaitsForASlowRebuild() {
        Pod pod = pods.bootstrap(1).get(0);
        write(pod, "kept");
        pod.state.endOfRestore =
                Mono.delay(HaltedState.STOP_PATIENCE, pods.time).then();
        poison();
        stop(List.of(pod));

        assertThat(wordsOfTheNextGroup()).containsExactly("kept");
    }

    @Test
    void aStopWaitsForARebuildThatOccupiesTheApplyThread() {
        Pod pod = pods.bootstrap(1).get(0);
        write(pod, "kept");
        pod.state.endOfRestore = Mono.delay(Duration.ofSeconds(6), pods.time).then();
        poison();
        pod.applyDelay = Duration.ofMillis(1_200);
        stop(List.of(pod));
        pod.applyDelay = Duration.ZERO;

        assertThat(wordsOfTheNextGroup()).containsExactly("kept");
    }

    @Test
    void aStopThatCannotWaitForTheRebuildSaysSoAndSavesNoHalfState() {
        Pod pod = pods.bootstrap(1).get(0);
        write(pod, "kept");
        pod.state.endOfRestore = Mono.never();
        poison();

        assertThat(LogLines.of(HaltedState.class, () -> stop(List.of(pod))))
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("stops before it has rebuilt its state"));
        assertThat(wordsOfTheNextGroup()).containsExactly("kept");
    }

    @Test
    void aFailedRestoreRaisesAnAlarmUntilASkipSucceeds() {
        Pod pod = pods.bootstrap(1).get(0);
        long poison = write(pod, "kept") + 1;
        pod.state.endOfRestore = Mono.error(new IllegalStateException("out of order"));
        poison();
        pass(5);
        assertThat(pod.alarm(Alarm.Kind.STATE_NOT_SAVED)).contains("could not restore", "out of order");

        pod.state.endOfRestore = Mono.empty();
        pods.await(pod.node.skip(poison));
        pass(15);

        assertThat(pod.node.status().alarms()).isEmpty();
        assertThat(pod.state.words).containsExactly("kept");
    }

    @Test
    void anEntryThatFailsTheSecondTimeRaisesAnAlarmAndIsKept() {
        Pod pod = pods.bootstrap(1).get(0);
        long first = write(pod, "kept");
        pod.state.isBroken = true;
        poison();
        pass(5);
        assertThat(pod.alarm(Alarm.Kind.STATE_NOT_SAVED)).contains("index " + first + " again", "poisoned");
        stop(List.of(pod));

        assertThat(wordsOfTheNextGroup()).containsExactly("kept");
    }
}
