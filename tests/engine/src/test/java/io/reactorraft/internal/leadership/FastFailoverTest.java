package io.reactorraft.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.ClusterSteps;
import io.reactorraft.Consistency;
import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole nodes on virtual time, of which some are told that the leader's process is gone. */
class FastFailoverTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    /** The first wait, a round of pre-votes and one of votes, and the first entry of the term. */
    private static final Duration FAST = Duration.ofMillis(100);

    @ParameterizedTest
    @ValueSource(longs = {91, 92, 93, 94, 95})
    void theFirstVoterByRankTakesOverFromALeaderWhoseProcessIsGone(long seed) {
        VirtualCluster cluster = settled(new VirtualCluster(seed, 5));
        String gone = cluster.leader();
        List<String> others = others(cluster, gone);
        cluster.network.isolate(gone);
        others.forEach(id -> cluster.network.tellGone(id, gone));
        cluster.pass(FAST);
        assertThat(leading(cluster, others)).as("seed %d", seed).containsExactly(others.get(0));
    }

    /** The kernel closes the connections of a dead process one after another. Two that stood at once would split the vote. */
    @ParameterizedTest
    @ValueSource(longs = {104, 105, 106, 107, 108})
    void theFirstVoterByRankTakesOverThoughItLearnsOfTheLossLast(long seed) {
        VirtualCluster cluster = settled(new VirtualCluster(seed, 3));
        String gone = cluster.leader();
        List<String> others = others(cluster, gone);
        cluster.network.isolate(gone);
        cluster.network.tellGone(others.get(1), gone);
        cluster.pass(Duration.ofMillis(50));
        cluster.network.tellGone(others.get(0), gone);
        cluster.pass(FAST);
        assertThat(leading(cluster, others)).as("seed %d", seed).containsExactly(others.get(0));
    }

    /** The first by rank asks in vain, for the second is away and the last still trusts the leader: the third has the moment it stands. */
    @ParameterizedTest
    @ValueSource(longs = {109, 110, 111, 112, 113, 114, 115, 116})
    void aVoterThatTriesAgainLeavesTheOthersTheirTurn(long seed) {
        VirtualCluster cluster = settled(new VirtualCluster(seed, 5));
        String gone = cluster.leader();
        List<String> others = others(cluster, gone);
        cluster.network.isolate(gone);
        cluster.network.isolate(others.get(1));
        cluster.network.tellGone(others.get(0), gone);
        cluster.network.tellGone(others.get(2), gone);
        cluster.pass(Duration.ofMillis(40));
        cluster.network.tellGone(others.get(3), gone);
        cluster.pass(Duration.ofMillis(300).minusMillis(40));
        assertThat(leading(cluster, others)).as("seed %d", seed).containsExactly(others.get(2));
    }

    /** In the order of their turns. */
    private static List<String> others(VirtualCluster cluster, String gone) {
        return CampaignOrder.of("default", Map.of(), ClusterSteps.others(cluster, gone), List.of());
    }

    @Test
    void withoutAReportThatTheLeaderIsGoneTheGroupWaitsForTheElectionTimeout() {
        VirtualCluster cluster = settled(new VirtualCluster(96, 3));
        String gone = cluster.leader();
        cluster.network.isolate(gone);
        cluster.pass(SECOND.minus(FAST));
        assertThat(leading(cluster, others(cluster, gone))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {97, 98, 99})
    void aMistakeChangesNoTerm(long seed) {
        VirtualCluster cluster = settled(new VirtualCluster(seed, 3));
        String leader = cluster.leader();
        long term = cluster.node(leader).status().leadership().term();
        String mistaken = others(cluster, leader).get(0);
        for (int i = 0; i < 50; i++) {
            cluster.network.tellGone(mistaken, leader);
            cluster.pass(Duration.ofMillis(70));
        }
        cluster.pass(SECOND);
        assertThat(cluster.node(leader).status().leadership())
                .as("seed %d", seed)
                .isEqualTo(new Leadership("default", term, Role.LEADER, leader));
        assertThat(cluster.node(mistaken).status().leadership().leaderId()).isEqualTo(leader);
    }

    @Test
    void theLeadersNextMessageEndsAMistakenFailover() {
        VirtualCluster cluster = settled(new VirtualCluster(100, 3));
        String leader = cluster.leader();
        String mistaken = others(cluster, leader).get(0);
        cluster.network.tellGone(mistaken, leader);
        cluster.pass(SECOND.multipliedBy(2));
        assertThat(cluster.network.preVotesAskedBy(mistaken))
                .as("two attempts before the next heartbeat, of both others")
                .isLessThanOrEqualTo(4);
    }

    @Test
    void aVoterThatGetsNoAnswerAsksFiveTimesAndThenWaitsForItsTimeout() {
        VirtualCluster cluster = settled(new VirtualCluster(101, 3));
        String leader = cluster.leader();
        String alone = others(cluster, leader).get(0);
        long before = cluster.network.preVotesAskedBy(alone);
        cluster.network.isolate(alone);
        cluster.network.tellGone(alone, leader);
        cluster.pass(Duration.ofMillis(990));
        assertThat(cluster.network.preVotesAskedBy(alone) - before).isEqualTo(2 * FastFailover.MAX_ATTEMPTS);
        assertThat(cluster.node(alone).status().leadership().term())
                .isEqualTo(cluster.node(leader).status().leadership().term());
    }

    @Test
    void aPeerThatDoesNotLeadIsNotMissed() {
        VirtualCluster cluster = settled(new VirtualCluster(102, 3));
        String leader = cluster.leader();
        List<String> others = others(cluster, leader);
        cluster.network.tellGone(others.get(0), others.get(1));
        cluster.network.tellGone(leader, others.get(1));
        cluster.pass(Duration.ofMillis(60));
        assertThat(cluster.node(others.get(0)).status().leadership().leaderId()).isEqualTo(leader);
        assertThat(cluster.node(leader).status().leadership().leading()).isTrue();
        assertThat(cluster.network.preVotesAskedBy(others.get(0))).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {103, 117, 118, 119})
    void withLeasesTheWinnerLeadsOnceTheOldLeaseIsOver(long seed) {
        VirtualCluster cluster =
                settled(new VirtualCluster(seed, 3).config(VirtualCluster.CONFIG.withLeaseReads(true)));
        cluster.pass(Duration.ofMillis(seed * 37 % 100));
        String gone = cluster.leader();
        List<String> others = others(cluster, gone);
        cluster.network.isolate(gone);
        others.forEach(id -> cluster.network.tellGone(id, gone));
        int millis = 0;
        int answeredUntil = 0;
        while (leading(cluster, others).isEmpty() && millis < 1_000) {
            Told<Integer> read = Told.of(cluster.node(gone).read(Consistency.LEASE, () -> 1));
            cluster.pass(Duration.ofMillis(5));
            millis += 5;
            answeredUntil = read.done() && !read.failed() ? millis : answeredUntil;
        }
        assertThat(answeredUntil).as("the old leader was not gone after all").isPositive();
        assertThat(millis).isBetween(answeredUntil + 20, 220);
    }

    private static VirtualCluster settled(VirtualCluster cluster) {
        cluster.started().pass(SECOND.multipliedBy(3));
        return cluster;
    }

    private static List<String> leading(VirtualCluster cluster, List<String> among) {
        return among.stream()
                .filter(id -> cluster.node(id).status().leadership().leading())
                .toList();
    }
}
