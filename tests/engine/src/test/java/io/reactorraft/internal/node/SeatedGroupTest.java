package io.reactorraft.internal.node;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Ending;
import io.reactorraft.Member;
import io.reactorraft.Membership;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.internal.node.SeatedNodes.Instance;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Transport.Refusal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who is a member of a self-managing group, and who votes, while instances come, fail and go. */
class SeatedGroupTest {

    @Test
    void newcomersJoinTogetherAndLearnersNeedOnlyTheVoters() {
        SeatedNodes group = new SeatedNodes(1);
        for (int i = 1; i < 20; i++) {
            group.start();
        }

        group.await(ofSeconds(1), () -> group.members().size() == 20);
        group.awaitCalm();

        assertThat(group.network.named(group.learners().get(0).id())).isEqualTo(group.voters());
        assertThat(group.network.named(group.followers().get(0).id())).isEqualTo(group.members());
    }

    @Test
    void aNewcomerFromAnotherZoneGetsAVote() {
        SeatedNodes group = new SeatedNodes(3);

        Instance elsewhere = group.start("far:7000", "west");

        group.await(ofSeconds(2), elsewhere::votes);
        group.awaitCalm();
    }

    @Test
    @Tag("slow")
    void aSilentVoterChangesPlacesAndIsRemovedAfterFiveMinutes() {
        SeatedNodes group = new SeatedNodes(4);
        group.list();
        Instance silent = group.followers().get(0);
        Instance learner = group.learners().get(0);

        group.kill(silent);
        group.pass(ofSeconds(4));
        assertThat(group.voters()).contains(silent.id());
        group.pass(ofSeconds(2));
        assertThat(group.voters()).hasSize(3).contains(learner.id()).doesNotContain(silent.id());

        group.pass(ofMinutes(4));
        assertThat(group.members()).contains(silent.id());
        group.pass(ofMinutes(1));
        assertThat(group.members()).doesNotContain(silent.id());
    }

    @Test
    void aSilentVoterIsRemovedOnceItIsUnlisted() {
        SeatedNodes group = new SeatedNodes(3);
        group.list();
        group.kill(group.followers().get(0));
        group.pass(ofSeconds(30));
        assertThat(group.voters()).hasSize(3);

        group.list();

        group.awaitCalm();
    }

    @Test
    void aMemberThatAnswersStaysAlthoughAnOldListLacksIt() {
        SeatedNodes group = new SeatedNodes(2);
        group.list();
        group.start();

        group.pass(ofSeconds(30));

        assertThat(group.voters()).hasSize(3);
    }

    @Test
    void aRestartedContainerTakesTheAddressOfItsFormerSelf() {
        SeatedNodes group = new SeatedNodes(3);
        Instance former = group.followers().get(0);

        group.kill(former);
        Instance again = group.start(former.self.address(), "");

        group.await(ofSeconds(4), again::votes);
        group.awaitCalm();
    }

    @Test
    void aNewcomerThatDiesHoldsNobodyUp() {
        SeatedNodes group = new SeatedNodes(2);
        Instance dead = group.start();
        group.await(ofSeconds(1), () -> group.members().contains(dead.id()));
        group.kill(dead);

        Instance next = group.start();

        group.await(ofSeconds(4), next::votes);
        assertThat(group.voters()).hasSize(3).doesNotContain(dead.id());
    }

    @Test
    void theGroupWaitsForListedVotersAndIsLostWithUnlistedOnes() {
        SeatedNodes group = new SeatedNodes(4);
        group.list();
        List<Instance> lost = group.followers();
        lost.forEach(group::kill);

        group.pass(ofSeconds(20));
        for (Instance survivor : group.all()) {
            assertThat(survivor.parts.members().hasLostItsMajority()).isFalse();
            assertThat(survivor.parts.status().latest().alarms())
                    .singleElement()
                    .satisfies(alarm -> {
                        assertThat(alarm.kind()).isEqualTo(Alarm.Kind.NO_MAJORITY);
                        assertThat(alarm.message())
                                .contains(
                                        lost.get(0).self.address(),
                                        lost.get(1).self.address(),
                                        "kubectl delete pod NAME --force");
                    });
        }

        Instance survivor = group.all().get(0);
        survivor.parts.members().answeredAt(lost.get(0).self.address(), "another");
        group.pass(ofSeconds(1));
        assertThat(survivor.parts.members().hasLostItsMajority()).isFalse();
        group.network.tell(survivor.id(), lost.get(1).id(), new Refusal(Verdict.NOT_ADDRESSEE, "another answers"));
        group.pass(ofSeconds(1));
        assertThat(survivor.parts.members().hasLostItsMajority()).isTrue();

        group.list();
        group.pass(ofSeconds(1));
        assertThat(group.all()).allMatch(each -> each.parts.members().hasLostItsMajority());
    }

    @Test
    void changesByHandAreRefused() {
        SeatedNodes group = new SeatedNodes(2);
        Membership members = group.learners().get(0).parts.members().membership();

        Stream.of(
                        members.add(Member.voter("x", "x:1")),
                        members.promote("n2"),
                        members.remove("n2"),
                        members.replace("n2"),
                        members.reconcile(List.of(Member.voter("x", "x:1"))))
                .forEach(change -> assertThat(Told.of(change).error())
                        .isInstanceOf(RaftException.Rejected.class)
                        .hasMessageContaining("start or stop instances"));
    }

    @Test
    @Tag("slow")
    void nothingGrowsWithReplacedInstancesAndAForgottenMemberIsToldOfItsRemoval() {
        SeatedNodes group = new SeatedNodes(4);
        Instance oldest = group.leader();
        Roster first = oldest.roster();
        Instance cutOff = group.learners().get(0);
        Told<Ending> ending = Told.of(cutOff.parts.node().lifecycle().closed());
        group.network.isolate(cutOff.id());
        group.forget(cutOff);
        group.list();
        group.awaitCalm();

        for (int i = 0; i < 2 * Roster.MAX_RECENTLY_REMOVED; i++) {
            group.start();
            group.awaitCalm();
            Told<Void> stopped = group.stop(group.followers().get(0));
            group.await(ofSeconds(2), stopped::done);
        }
        group.pass(ofSeconds(2));

        assertThat(oldest.roster().removed())
                .hasSize(Roster.MAX_RECENTLY_REMOVED)
                .doesNotContainKey(cutOff.id());
        assertThat(oldest.roster().dataIds()).hasSize(Roster.MAX_RECENTLY_REMOVED + 3);
        assertThat(oldest.roster().founding()).isEqualTo(first.founding());
        assertThat(oldest.measuredPeers).isSubsetOf(group.members());

        group.network.heal();
        group.await(ofSeconds(20), ending::done);
        assertThat(ending.value()).isEqualTo(Ending.REMOVED);
        assertThat(cutOff.measuredPeers).isEmpty();
    }
}
