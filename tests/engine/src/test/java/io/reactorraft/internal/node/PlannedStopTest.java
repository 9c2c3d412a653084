package io.reactorraft.internal.node;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Leadership;
import io.reactorraft.RaftConfig;
import io.reactorraft.Told;
import io.reactorraft.internal.node.SeatedNodes.Instance;
import io.reactorraft.proto.MessageType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** How members leave a self-managing group in order, and how its leader hands over. */
class PlannedStopTest {

    @Test
    void aVoterGivesItsVoteAwayGoesOnAsALearnerAndIsRemovedLast() {
        SeatedNodes group = new SeatedNodes(4);
        Instance leaving = group.followers().get(0);

        Told<Void> prepared = Told.of(leaving.parts.members().giveUpVote());
        group.await(ofSeconds(1), prepared::done);
        Told<Applied<Long>> written = leaving.propose("while it drains");
        group.pass(ofSeconds(30));

        assertThat(group.voters()).hasSize(3).doesNotContain(leaving.id());
        assertThat(written.value().result()).isEqualTo(1);
        assertThat(leaving.journal.commands).containsExactly("while it drains");

        group.await(ofSeconds(1), group.stop(leaving)::done);
        assertThat(group.members()).doesNotContain(leaving.id());
    }

    @Test
    void allVotersStopTogetherAndANewcomerLeadsWithinASecond() {
        SeatedNodes group = new SeatedNodes(4);
        Instance newcomer = group.learners().get(0);

        group.all().stream().filter(Instance::votes).forEach(group::stop);

        group.await(ofSeconds(1), newcomer::leads);
        group.await(ofSeconds(1), () -> group.all().size() == 1);
        assertThat(group.members()).containsExactly(newcomer.id());
    }

    @Test
    void aNewLeaderWaitsForASlowLearnerInsteadOfVotingAlone() {
        SeatedNodes group = new SeatedNodes(4);
        Instance leaving = group.leader();
        Instance slow = group.learners().get(0);
        group.network.lose(message -> message.getFrom().equals(slow.id()) && !leaving.leads());

        Told.of(leaving.parts.members().giveUpVote());
        group.await(ofSeconds(1), () -> !leaving.leads());
        group.pass(ofSeconds(1));
        assertThat(group.voters()).hasSize(3);

        group.network.lose(message -> false);
        group.await(ofSeconds(1), slow::votes);
    }

    @Test
    @Tag("slow")
    void stopsInAnyOrderLoseNoAcknowledgedWriteWhileOneInstanceStays() {
        for (int seed = 0; seed < 12; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            SeatedNodes group = new SeatedNodes(random.nextInt(2, 8));
            List<Instance> leaving = new ArrayList<>(group.all());
            Instance survivor = leaving.remove(random.nextInt(leaving.size()));
            Map<String, Told<Applied<Long>>> writes = new LinkedHashMap<>();

            while (!leaving.isEmpty()) {
                Instance next = leaving.get(random.nextInt(leaving.size()));
                group.all().forEach(each -> writes.put("w" + writes.size(), each.propose("w" + writes.size())));
                if (random.nextBoolean()) {
                    Told.of(next.parts.members().giveUpVote());
                } else {
                    leaving.remove(next);
                    group.stop(next);
                }
                group.pass(ofMillis(random.nextInt(200)));
            }
            group.await(ofSeconds(3), () -> group.all().size() == 1 && survivor.leads());
            group.awaitCalm();

            writes.values().removeIf(told -> !told.done() || told.failed());
            assertThat(writes).isNotEmpty();
            assertThat(survivor.journal.commands).as("seed %d", seed).containsAll(writes.keySet());
        }
    }

    @Test
    void ifAllStopNobodyWaits() {
        SeatedNodes group = new SeatedNodes(6);

        group.all().forEach(group::stop);

        group.await(ofMillis(1_500), () -> group.all().isEmpty());
    }

    @Test
    void ifAllLeaveTheLastOneStillHasAGroup() {
        SeatedNodes group = new SeatedNodes(3);
        Instance last = group.followers().get(0);
        group.all().forEach(each -> Told.of(each.parts.members().giveUpVote()));
        group.pass(ofSeconds(1));

        group.all().stream().filter(each -> !each.equals(last)).forEach(group::stop);
        group.await(ofSeconds(2), () -> group.all().size() == 1);

        Told<Applied<Long>> written = last.propose("unlock");
        group.pass(ofSeconds(1));
        assertThat(written.value().result()).isEqualTo(1);
    }

    @Test
    void aStopWithoutAMajorityKeepsItsGrace() {
        SeatedNodes group = new SeatedNodes(3);
        Instance leader = group.leader();
        group.followers().forEach(group::kill);

        group.await(RaftConfig.defaults().stopGrace(), group.stop(leader)::done);
    }

    @Test
    void aLeaderThatLeavesWaitsForItsWorkAndNeverPicksAnotherLeaver() {
        SeatedNodes group = new SeatedNodes(4);
        Instance leader = group.leader();
        Instance heir = group.learners().get(0);
        Sinks.Empty<Void> ended = Sinks.empty();
        leader.parts.handover().drains().add(over -> ended.asMono());
        List<Boolean> cancelledWhileLeading = new ArrayList<>();
        leader.parts
                .leaderWork()
                .whileLeader(term -> Flux.never().doOnCancel(() -> cancelledWhileLeading.add(leader.leads())))
                .subscribe();

        group.all().stream()
                .filter(Instance::votes)
                .forEach(each -> Told.of(each.parts.members().giveUpVote()));
        group.pass(ofSeconds(15));
        assertThat(leader.leads()).isTrue();
        assertThat(cancelledWhileLeading).isEmpty();

        ended.tryEmitEmpty();
        group.await(ofMillis(300), heir::leads);
        assertThat(cancelledWhileLeading).containsExactly(true);
    }

    @Test
    void aTransferWaitsForLeaderWorkWhichGoesOnIfTheTransferFails() {
        SeatedNodes group = new SeatedNodes(3);
        Instance leader = group.leader();
        Instance heir = group.followers().get(0);
        Sinks.Empty<Void> ended = Sinks.empty();
        AtomicBoolean takesCalls = new AtomicBoolean(true);
        leader.parts.handover().drains().add(over -> {
            takesCalls.set(false);
            Told.of(over.doOnSuccess(nothing -> takesCalls.set(true)));
            return ended.asMono();
        });
        AtomicBoolean works = new AtomicBoolean();
        leader.parts
                .leaderWork()
                .whileLeader(term -> Flux.never().doFirst(() -> works.set(true)).doOnCancel(() -> works.set(false)))
                .subscribe();
        group.network.lose(message -> message.getType() == MessageType.MSG_TIMEOUT_NOW);

        Told.of(heir.parts.transfer().transfer(heir.id()));
        group.pass(ofSeconds(5));
        assertThat(List.of(takesCalls.get(), works.get())).containsExactly(false, true);
        ended.tryEmitEmpty();
        group.pass(ofMillis(100));
        assertThat(works).isFalse();
        group.pass(ofSeconds(3));
        assertThat(List.of(takesCalls.get(), works.get(), leader.leads())).containsOnly(true);

        group.network.lose(message -> false);
        Told<Leadership> again = Told.of(heir.parts.transfer().transfer(heir.id()));
        group.pass(ofSeconds(1));
        assertThat(again.value().leaderId()).isEqualTo(heir.id());
        assertThat(List.of(takesCalls.get(), works.get())).containsExactly(true, false);
    }
}
