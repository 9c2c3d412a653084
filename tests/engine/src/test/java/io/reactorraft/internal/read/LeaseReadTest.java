package io.reactorraft.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.Leadership;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.HardState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that trust the leader's lease (thesis §6.4.1), on whole nodes over virtual time. */
class LeaseReadTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    @Test
    void aLeaseReadNeedsNoQuorumAndSeesWhatWasAcknowledged() {
        VirtualCluster cluster = leased(111, 3);
        String leader = cluster.leader();
        Told.of(cluster.node(leader).propose("x")).after(cluster).value();
        cluster.network.isolate(leader);
        Told<Integer> read = Told.of(cluster.node(leader)
                .read(Consistency.LEASE, () -> cluster.applied(leader).size()));
        Told<Integer> confirmed =
                Told.of(cluster.node(leader).read(() -> cluster.applied(leader).size()));
        cluster.pass(Duration.ofMillis(5));
        assertThat(read.value()).isEqualTo(1);
        assertThat(confirmed.done()).as("there is no quorum").isFalse();
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(longs = {112, 113, 114, 115, 116, 117})
    void aLeaderThatIsCutOffAnswersNothingOlderThanWhatTheNextOneAcknowledged(long seed) {
        VirtualCluster cluster = leased(seed, 3);
        String old = cluster.leader();
        cluster.network.isolate(old);
        RaftNode<String, Long> cutOff = cluster.node(old);
        cluster.nodes.remove(old);
        int acknowledged = 0;
        int answered = 0;
        List<Told<Applied<Long>>> writes = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            Told<Integer> read = Told.of(
                    cutOff.read(Consistency.LEASE, () -> cluster.applied(old).size()));
            int before = acknowledged;
            writes.add(Told.of(cluster.node(other(cluster)).propose("w" + i)));
            cluster.pass(Duration.ofMillis(10));
            acknowledged = (int) writes.stream()
                    .filter(each -> each.done() && !each.failed())
                    .count();
            if (read.done() && !read.failed()) {
                assertThat(read.value()).isGreaterThanOrEqualTo(before);
                answered++;
            }
        }
        assertThat(acknowledged).as("the others went on").isPositive();
        assertThat(answered)
                .as("it answered for 0.8 of two heartbeats, and no longer")
                .isBetween(5, 17);
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(longs = {121, 122, 123, 124})
    void handingOverEndsTheLeaseBeforeTheNextLeaderCanBeElected(long seed) {
        VirtualCluster cluster = leased(seed, 3);
        String old = cluster.leader();
        String next = cluster.follower();
        Told<Leadership> transfer = Told.of(cluster.node(old).transferLeadership(next));
        int acknowledged = 0;
        List<Told<Applied<Long>>> writes = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            Told<Integer> read = Told.of(cluster.node(old)
                    .read(Consistency.LEASE, () -> cluster.applied(old).size()));
            int before = acknowledged;
            writes.add(Told.of(cluster.node(next).propose("w" + i)));
            cluster.pass(Duration.ofMillis(1));
            acknowledged = (int) writes.stream()
                    .filter(each -> each.done() && !each.failed())
                    .count();
            if (read.done() && !read.failed()) {
                assertThat(read.value()).as("at %d ms", i).isGreaterThanOrEqualTo(before);
            }
        }
        assertThat(transfer.value().leaderId()).isEqualTo(next);
        assertThat(acknowledged).isPositive();
    }

    @Test
    void aProcessThatStoodStillWhileItReadAsksTheQuorumAfterAll() {
        asksTheQuorumAfter((cluster, leader) -> cluster.standStill(leader, Duration.ofSeconds(2)));
    }

    /** The monotonic clock stands still with its machine. */
    @Test
    void aLeaderWhoseMachineWasSuspendedDuringAReadAsksTheQuorum() {
        asksTheQuorumAfter((cluster, leader) -> cluster.clock(leader, Duration.ofSeconds(2)));
    }

    private static void asksTheQuorumAfter(BiConsumer<VirtualCluster, String> pause) {
        VirtualCluster cluster = leased(131, 3);
        String leader = cluster.leader();
        List<Integer> looks = new ArrayList<>();
        Told<Integer> read = Told.of(cluster.node(leader).read(Consistency.LEASE, () -> {
            looks.add(looks.size());
            if (looks.size() == 1) {
                pause.accept(cluster, leader);
            }
            return cluster.applied(leader).size();
        }));
        cluster.pass(Duration.ofMillis(50));
        assertThat(read.value()).isZero();
        assertThat(looks).as("read again once the quorum had confirmed").hasSize(2);
    }

    /** Somebody else may have led in between, and acknowledged what the read had to see. */
    @Test
    void theLeaseOfALaterTermVouchesForNoReadOfAnEarlierOne() {
        VirtualCluster cluster = leased(136, 3);
        String leader = cluster.leader();
        String next = cluster.follower();
        cluster.log(leader).forgetEntries(true);
        cluster.log(leader).rangeTime(Duration.ofSeconds(6)); // so long it takes to apply
        for (int i = 0; i < 5; i++) {
            Told.of(cluster.node(leader).propose("w" + i));
        }
        cluster.pass(Duration.ofMillis(50));
        AtomicInteger looks = new AtomicInteger();
        Told<Integer> read = Told.of(cluster.node(leader).read(Consistency.LEASE, looks::incrementAndGet));
        cluster.pass(Duration.ofMillis(50));
        assertThat(read.done()).isFalse();
        long term = cluster.node(leader).status().leadership().term();
        Told.of(cluster.node(leader).transferLeadership(next));
        cluster.pass(SECOND);
        assertThat(cluster.node(next).status().leadership().leading()).isTrue();
        cluster.log(leader).forgetEntries(false); // or it could not tell whether a change of the members is among them
        Told.of(cluster.node(next).transferLeadership(leader));
        cluster.pass(SECOND);
        assertThat(cluster.node(leader).status().leadership().term()).isGreaterThan(term + 1);
        assertThat(looks).hasValue(0);
        cluster.pass(Duration.ofSeconds(6));
        assertThat(read.value()).as("read again once the quorum had confirmed").isEqualTo(2);
    }

    @Test
    void aProcessThatStoodStillAndIsCutOffAnswersNothing() {
        VirtualCluster cluster = leased(132, 3);
        String leader = cluster.leader();
        cluster.network.isolate(leader);
        cluster.standStill(leader, Duration.ofMillis(900));
        Told<Integer> read = Told.of(cluster.node(leader).read(Consistency.LEASE, () -> 1));
        cluster.pass(Duration.ofMillis(100));
        assertThat(read.done()).isFalse();
    }

    @Test
    void whereTheGroupHasNoLeasesAskingForOneAsksTheQuorum() {
        VirtualCluster cluster = new VirtualCluster(133, 3).started();
        cluster.pass(SECOND);
        String leader = cluster.leader();
        Told<Integer> read = Told.of(cluster.node(leader).read(Consistency.LEASE, () -> 1));
        cluster.pass(Duration.ofMillis(50));
        assertThat(read.value()).isEqualTo(1);
        cluster.network.isolate(leader);
        Told<Integer> cutOff = Told.of(cluster.node(leader).read(Consistency.LEASE, () -> 1));
        cluster.pass(Duration.ofMillis(50));
        assertThat(cutOff.done()).isFalse();
    }

    @Test
    void aFollowerAsksTheLeader() {
        VirtualCluster cluster = leased(134, 3);
        String follower = cluster.follower();
        Told<Long> index = Told.of(cluster.node(follower).readIndex(Consistency.LEASE));
        cluster.pass(Duration.ofMillis(50));
        assertThat(index.value()).isPositive();
        cluster.network.isolate(follower);
        Told<Long> cutOff = Told.of(cluster.node(follower).readIndex(Consistency.LEASE));
        cluster.pass(Duration.ofMillis(200));
        assertThat(cutOff.done()).isFalse();
    }

    @Test
    void aSoleVoterServesALeaseReadAtOnce() {
        VirtualCluster cluster = leased(135, 1);
        Told<Integer> read = Told.of(cluster.node("n1").read(Consistency.LEASE, () -> 1));
        cluster.pass(Duration.ofMillis(5));
        assertThat(read.value()).isEqualTo(1);
    }

    @Test
    void whatWasDecidedForTheGroupHoldsWhateverALeadersConfigurationSays() {
        VirtualCluster cluster = new VirtualCluster(136, 3).started();
        Told<Void> on = Told.of(cluster.node(cluster.follower()).setLeaseReads(true));
        cluster.pass(SECOND);
        assertThat(on.done() && !on.failed()).isTrue();
        String next = cluster.follower();
        Told<Leadership> transfer = Told.of(cluster.node(cluster.leader()).transferLeadership(next));
        cluster.pass(SECOND.multipliedBy(2));
        assertThat(transfer.value().leaderId()).isEqualTo(next);
        assertThat(cluster.nodes.values()).allMatch(RaftNode::hasLeaseReads);
        assertThat(answersWhenCutOff(cluster)).isTrue();
    }

    @Test
    void whatWasDecidedHoldsAgainstALeaderThatIsConfiguredToHaveLeasesToo() {
        VirtualCluster cluster = leased(137, 3);
        assertThat(cluster.node(cluster.leader()).hasLeaseReads()).isTrue();
        Told.of(cluster.node(cluster.leader()).setLeaseReads(false));
        cluster.pass(SECOND);
        assertThat(cluster.nodes.values()).noneMatch(RaftNode::hasLeaseReads);
        assertThat(answersWhenCutOff(cluster)).isFalse();
    }

    /** What it promised before its restart it has forgotten. Alone, it would else lead at once. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestartedNodeCommitsNothingForAnElectionTimeoutIfAnybodyEverDecided(boolean decided) {
        VirtualCluster cluster = new VirtualCluster(138, 1).started();
        if (decided) {
            Told.of(cluster.node("n1").setLeaseReads(true));
        }
        Told.of(cluster.node("n1").propose("x"));
        cluster.pass(SECOND);
        cluster.kill("n1");
        cluster.start("n1");
        cluster.pass(Duration.ofMillis(900));
        assertThat(cluster.node("n1").status().leadership().leading()).isEqualTo(!decided);
        cluster.leader();
    }

    /** The commit index is not synced. A machine that lost power may not know that the decision was committed. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestartedNodeThatLostItsCommitIndexWaitsIfItsLogHasADecisionForLeases(boolean decided) {
        VirtualCluster cluster = new VirtualCluster(139, 1).started();
        cluster.pass(SECOND);
        HardState before = cluster.log("n1").hardState("default");
        Told.of(
                decided
                        ? cluster.node("n1").setLeaseReads(true)
                        : cluster.node("n1").propose("x").then());
        cluster.pass(SECOND);
        cluster.kill("n1");
        cluster.log("n1").pretend(before);
        cluster.start("n1");
        cluster.pass(Duration.ofMillis(decided ? 900 : 100));
        assertThat(cluster.node("n1").status().leadership().leading()).isEqualTo(!decided);
    }

    @Test
    void aLeadersFirstEntryAfterTheCommitIndexIsNoDecisionForLeases() {
        VirtualCluster cluster = new VirtualCluster(140, 1).started();
        cluster.pass(SECOND);
        long commit = cluster.log("n1").hardState("default").getCommit();
        cluster.kill("n1");
        cluster.start("n1");
        cluster.pass(SECOND.multipliedBy(3));
        cluster.kill("n1");
        HardState state = cluster.log("n1").hardState("default");
        assertThat(cluster.log("n1").lastIndex()).isGreaterThan(commit);
        cluster.log("n1").pretend(state.toBuilder().setCommit(commit).build());
        cluster.start("n1");
        cluster.pass(Duration.ofMillis(100));
        assertThat(cluster.node("n1").status().leadership().leading()).isTrue();
    }

    private static boolean answersWhenCutOff(VirtualCluster cluster) {
        String leader = cluster.leader();
        cluster.network.isolate(leader);
        Told<Integer> read = Told.of(cluster.node(leader).read(Consistency.LEASE, () -> 1));
        cluster.pass(Duration.ofMillis(50));
        return read.done() && !read.failed();
    }

    private static VirtualCluster leased(long seed, int size) {
        VirtualCluster cluster = new VirtualCluster(seed, size)
                .config(RaftConfig.defaults().withLeaseReads(true))
                .started();
        cluster.pass(SECOND); // the leader has the group agree on its settings
        return cluster;
    }

    private static String other(VirtualCluster cluster) {
        return cluster.nodes.keySet().stream().sorted().findFirst().orElseThrow();
    }
}
