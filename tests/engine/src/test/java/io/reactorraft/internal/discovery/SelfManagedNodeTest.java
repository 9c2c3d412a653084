package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.Discovery;
import io.reactorraft.DiscoveryStatus;
import io.reactorraft.GroupBegan;
import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.Session;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.spi.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

class SelfManagedNodeTest {

    private final Deployment pods = new Deployment();

    /** Deletes all instances but the leader. */
    private Pod loseTheMajority(List<Pod> all) {
        Pod survivor = pods.leader();
        all.stream().filter(pod -> !pod.equals(survivor)).forEach(Pod::delete);
        return survivor;
    }

    @Test
    void aSurvivorBeginsAgainFromItsStateAndItsStreamsGoOn() {
        List<Pod> all = pods.bootstrap(3);
        Pod survivor = pods.leader();
        String firstId = survivor.node.id();
        List<Long> ledTerms = new ArrayList<>();
        List<String> memberships = new ArrayList<>();
        survivor.node.whileLeader(leadership -> Mono.just(leadership.term())).subscribe(ledTerms::add);
        survivor.group().memberships().subscribe(memberships::add);
        pods.await(survivor.node.propose("kept"));

        loseTheMajority(all);
        pods.until(() -> !survivor.leads());
        List<Pod> next = List.of(survivor, pods.start(), pods.start());
        pods.until(() -> survivor.groups.size() == 2);
        pods.awaitGroup(next);

        assertThat(survivor.groups.get(1).origin()).isEqualTo(GroupBegan.Origin.SURVIVOR);
        assertThat(next).allSatisfy(pod -> assertThat(pod.state.words).containsExactly("kept"));
        assertThat(survivor.state.beginnings).hasSize(2);
        assertThat(memberships).containsExactly(firstId, survivor.node.id()).doesNotHaveDuplicates();
        assertThat(ledTerms).hasSize(2).isSorted().doesNotHaveDuplicates();
        assertThat(survivor.leaderships).extracting(Leadership::term).isSorted();
        assertThat(pods.directories).doesNotContain(firstId);
        assertThat(pods.savedFiles).isEmpty();
        assertThat(pods.counts)
                .containsEntry(Metric.BOOTSTRAPS_FROM_SURVIVOR, 1L)
                .containsEntry(Metric.MEMBERSHIPS_ENDED, 1L);
    }

    @Test
    void aNodeCarriesNoSessionProposalOrReadIntoItsNextGroup() {
        List<Pod> all = pods.bootstrap(3);
        Session<String, String> session = pods.await(pods.leader().node.session());
        Pod survivor = loseTheMajority(all);
        Mono<Applied<String>> tried = session.propose("in doubt");

        assertThatThrownBy(() -> pods.await(tried)).hasCauseInstanceOf(RaftException.OutcomeUnknown.class);
        pods.until(() -> survivor.group().status().phase() == DiscoveryStatus.Phase.SETTLING);
        assertThatThrownBy(() -> pods.await(survivor.node.read(Consistency.STALE, () -> "stale")))
                .hasCauseInstanceOf(RaftException.NotLeader.class);
        pods.until(survivor::leads);

        assertThatThrownBy(() -> pods.await(tried)).hasCauseInstanceOf(RaftException.OutcomeUnknown.class);
        assertThatThrownBy(() -> pods.await(session.propose("late")))
                .cause()
                .matches(error -> error instanceof RaftException.Rejected rejected && rejected.sessionExpired());
        assertThat(pods.await(survivor.node.read(() -> List.copyOf(survivor.state.words))))
                .isEmpty();
    }

    @Test
    void aNodeAgreesToNoBootstrapBeforeItsHeldWorkIsCancelled() {
        Pod survivor = loseTheMajority(pods.bootstrap(3));
        Sinks.Empty<Void> cancelled = Sinks.empty();
        survivor.group().onMembershipEnd(cancelled::asMono);
        Pod newcomer = pods.start();

        pods.pass(Deployment.SETTLE.multipliedBy(5));
        assertThat(pods.pods).noneMatch(Pod::leads);
        assertThat(survivor.alarm(Alarm.Kind.NOT_FOUNDED)).contains("held work");
        cancelled.tryEmitEmpty();
        pods.pass(Deployment.SETTLE.minusMillis(1));
        assertThat(pods.pods).noneMatch(Pod::leads);

        pods.awaitGroup(List.of(survivor, newcomer));
    }

    @Test
    void aNodeWaitsForVotersThatAreStillListedUntilItIsToldNotTo() {
        List<Pod> all = pods.bootstrap(3);
        Pod survivor = pods.leader();
        List<Pod> dead = all.stream().filter(pod -> !pod.equals(survivor)).toList();
        dead.forEach(Pod::kill);

        pods.pass(Deployment.SETTLE.multipliedBy(4));
        assertThat(survivor.group().status().phase()).isEqualTo(DiscoveryStatus.Phase.MEMBER);
        assertThat(survivor.alarm(Alarm.Kind.NO_MAJORITY)).contains(dead.get(0).address);
        dead.forEach(pod -> pods.await(survivor.group().bootstrapWithout(pod.address)));

        pods.until(survivor::leads);
    }

    @Test
    void aNodeBootstrapsWithTheVersionThatWasInForce() {
        Pod old = pods.bootstrap(1).get(0);
        Pod newer = pods.start(pods.add(2));
        pods.awaitGroup(List.of(old, newer));

        old.delete();
        Pod replacement = pods.start();
        pods.until(() -> newer.groups.size() == 2);
        pods.awaitGroup(List.of(newer, replacement));

        assertThat(newer.state.beginnings).containsExactly(1);
        assertThat(pods.await(replacement.node.propose("word")).result()).isEqualTo("version 1");
    }

    @Test
    void aSurvivorThatHasHaltedBootstrapsWithTheStateFromBeforeTheHalt() {
        List<Pod> all = pods.bootstrap(3);
        pods.await(pods.leader().node.propose("sound"));
        Pod survivor = pods.leader();
        assertThat(pods.outcome(survivor.node.propose("poison"))).isCompletedExceptionally();
        assertThatThrownBy(() -> pods.await(survivor.node.read(() -> "halted")))
                .hasCauseInstanceOf(RaftException.Stopped.class);
        all.stream().filter(pod -> !pod.equals(survivor)).forEach(Pod::delete);

        pods.until(() -> survivor.groups.size() == 2);

        assertThat(survivor.groups.get(1).origin()).isEqualTo(GroupBegan.Origin.SURVIVOR);
        assertThat(survivor.state.words).containsExactly("sound");
    }

    @Test
    void aSurvivorWithAHalfRestoredStateBootstrapsAnEmptyGroup() {
        Pod founder = pods.bootstrap(1).get(0);
        pods.await(founder.node.propose("half"));
        Pod newcomer = pods.add(1);
        newcomer.state.endOfRestore = Mono.never();
        pods.start(newcomer);
        pods.until(() -> !newcomer.state.words.isEmpty());
        assertThatThrownBy(() -> pods.await(newcomer.node.read(Consistency.STALE, () -> "early")))
                .hasCauseInstanceOf(RaftException.NotLeader.class);

        founder.delete();
        newcomer.state.endOfRestore = Mono.empty();
        pods.until(() -> !newcomer.groups.isEmpty());

        assertThat(newcomer.groups.get(0).origin()).isEqualTo(GroupBegan.Origin.EMPTY);
        assertThat(newcomer.state.words).isEmpty();
    }

    @Test
    void aNodeRejoinsItsGroupAfterItWasRemoved() {
        List<Pod> all = pods.bootstrap(4);
        Pod away = all.stream().filter(pod -> !pod.leads()).findFirst().orElseThrow();
        String firstId = away.node.id();
        pods.isolate(away);
        pods.listed.remove(away.address);
        pods.until(() -> pods.leader().node.membership().members().size() == 3);
        pods.await(pods.leader().node.propose("missed"));

        pods.listed.add(away.address);
        pods.heal();
        pods.until(() -> !away.node.id().equals(firstId));
        pods.awaitGroup(all);

        assertThat(away.state.words).containsExactly("missed");
        assertThat(away.groups).hasSize(1);
        assertThat(pods.savedFiles).isEmpty();
    }

    @Test
    @Tag("slow")
    void aNodeSavesNothingIfItHasMissedAGroupThatCarriedItsStateOn() {
        assertThat(savedAfterMissing(FirstSnapshot.MAX_SOURCES - 1)).isEmpty();
        assertThat(savedAfterMissing(FirstSnapshot.MAX_SOURCES)).hasSize(1);
    }

    /** What an instance saves that is away while its group and so many later ones lose their only voter. */
    private static List<String> savedAfterMissing(int groups) {
        Deployment pods = new Deployment();
        Pod voter = pods.bootstrap(1).get(0);
        Pod away = pods.start();
        pods.awaitGroup(List.of(voter, away));
        pods.isolate(away);
        pods.listed.remove(away.address);
        for (int lost = 0; lost <= groups; lost++) {
            Pod next = pods.start();
            pods.awaitGroup(List.of(voter, next));
            voter.delete();
            pods.until(next::leads);
            voter = next;
        }

        pods.listed.add(away.address);
        pods.heal();
        pods.until(() -> away.groups.size() == 2);
        return away.group().status().savedStates();
    }

    @Test
    void aNodeSavesItsStateAndYieldsToAYoungerGroup() {
        List<Pod> older = pods.bootstrap(3);
        pods.await(pods.leader().node.propose("of the older"));
        meetYoungerGroup();
        pods.awaitGroup(pods.pods);

        assertThat(pods.pods).allSatisfy(pod -> assertThat(pod.state.words).containsExactly("of the younger"));
        assertThat(older).allSatisfy(pod -> {
            String file = pod.group().status().savedStates().get(0);
            assertThat(pods.savedFiles).containsEntry(file, List.of("of the older"));
            assertThat(pod.alarm(Alarm.Kind.TWO_GROUPS)).contains(file);
            assertThat(pod.leaderships).extracting(Leadership::term).isSorted();
        });
        assertThat(pods.counts).containsEntry(Metric.STATES_SAVED, 3L);
    }

    @Test
    @Tag("slow")
    void aNodeNamesOnlyTheLatestSavedStates() {
        Pod first = pods.bootstrap(1).get(0);
        pods.await(first.node.propose("of the older"));
        for (int yielded = 0; yielded <= StateBetweenGroups.MAX_NAMED_FILES; yielded++) {
            Pod younger = meetYoungerGroup();
            pods.awaitGroup(List.of(first, younger));
            pods.await(younger.node.stop());
            younger.delete();
            pods.awaitGroup(List.of(first));
        }

        assertThat(pods.savedFiles).hasSize(StateBetweenGroups.MAX_NAMED_FILES + 1);
        assertThat(first.group().status().savedStates()).hasSize(StateBetweenGroups.MAX_NAMED_FILES);
    }

    /** An instance whose list lies bootstraps a second group, writes to it, and then sees the others. */
    private Pod meetYoungerGroup() {
        Pod younger = pods.add(1);
        Discovery whole = younger.list;
        younger.list = () -> Mono.just(Set.of(younger.address));
        pods.isolate(younger);
        pods.start(younger);
        pods.until(younger::leads);
        pods.await(younger.node.propose("of the younger"));

        younger.list = whole;
        pods.heal();
        return younger;
    }
}
