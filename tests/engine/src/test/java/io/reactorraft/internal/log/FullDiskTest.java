package io.reactorraft.internal.log;

import static io.reactorraft.ClusterSteps.third;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A full disk costs its node the office and nobody an entry; with room on it all goes on. */
class FullDiskTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    /** Two of five voters. */
    private static final List<String> FAR = List.of("n4", "n5");

    @ParameterizedTest
    @ValueSource(longs = {81, 82, 83, 84})
    void aLeaderWithAFullDiskHandsOverFollowsAndIsMadeUpFor(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        cluster.pass(SECOND);
        String full = cluster.leader();
        cluster.log(full).fill(true);
        Told<Applied<Long>> refused = Told.of(cluster.node(full).propose("to a full disk"));
        cluster.pass(Duration.ofMillis(20));
        assertThat(refused.error()).isInstanceOfSatisfying(RaftException.Overloaded.class, why -> {
            assertThat(why.isDiskFull()).isTrue();
            assertThat(why).hasMessageContaining("the disk of the leader " + full + " is full");
        });
        cluster.pass(Duration.ofSeconds(4));
        assertThat(cluster.node(full).status().alarms()).extracting(Alarm::kind).contains(Alarm.Kind.DISK_FULL);
        String next = cluster.leader();
        assertThat(next).isNotEqualTo(full);
        List<Told<Applied<Long>>> forwarded = IntStream.range(0, 50)
                .mapToObj(i -> Told.of(cluster.node(full).propose("forwarded " + i)))
                .toList();
        cluster.pass(SECOND);
        assertThat(forwarded).as("the others have room").allMatch(each -> each.done() && !each.failed());

        cluster.log(full).fill(false);
        cluster.pass(Duration.ofSeconds(3));
        assertThat(cluster.node(full).status().alarms()).isEmpty();
        assertThat(cluster.applied(full)).hasSize(50).isEqualTo(cluster.applied(next));
    }

    @ParameterizedTest
    @ValueSource(longs = {91, 92, 93, 94})
    void aNodeWithAFullDiskVotesAndDoesNotCampaign(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        String dead = cluster.leader();
        String full = cluster.follower();
        cluster.log(full).fill(true);
        Told.of(cluster.node(dead).propose("held back by the full one")).after(cluster);
        cluster.pass(SECOND);
        cluster.network.isolate(dead);
        cluster.pass(Duration.ofSeconds(10));
        String next = third(cluster, dead, full);
        assertThat(cluster.log(full).hardState("default").getVote()).isEqualTo(next);
        assertThat(cluster.node(full).status().leadership().leaderId()).isEqualTo(next);
        Told<Applied<Long>> waits = Told.of(cluster.node(next).propose("needs the full one"));
        cluster.pass(SECOND);
        assertThat(waits.done()).as("one of two disks is no quorum").isFalse();

        cluster.log(full).fill(false);
        cluster.pass(SECOND);
        assertThat(waits.value()).isNotNull();
        assertThat(cluster.applied(full)).contains("held back by the full one", "needs the full one");
    }

    /** The full voter still answers heartbeats, so the new leader keeps its quorum, and its followers elect nobody else. */
    @ParameterizedTest
    @ValueSource(longs = {71, 72, 73, 74})
    void aLeaderThatReachesNoMajorityWithRoomLetsAnotherVoterTry(long seed) {
        VirtualCluster cluster = ledByN1WhileN3IsFull(seed);
        cluster.network.lose(message -> message.getFrom().equals("n2") && FAR.contains(message.getTo()));
        Told.of(cluster.node("n1").transferLeadership("n2"));

        cluster.pass(Duration.ofSeconds(4));

        assertThat(cluster.node("n1").status().leadership().term()).isGreaterThan(3);
        assertThat(Told.of(cluster.node("n1").propose("again")).after(cluster).value())
                .isNotNull();
    }

    @Test
    @Tag("slow")
    void aPreferredMemberThatCannotCommitGetsTheLeadershipBackLessAndLessOften() {
        VirtualCluster cluster = ledByN1WhileN3IsFull(77);
        cluster.network.askPeers();
        Told.of(cluster.node("n1").transferLeadership("n2")).after(cluster).value();
        cluster.network.lose(message -> message.getFrom().equals("n1") && FAR.contains(message.getTo()));

        int secondsWithoutLeader = 0;
        for (int second = 0; second < 200; second++) {
            cluster.pass(SECOND);
            boolean isLed = cluster.nodes.values().stream()
                    .anyMatch(node -> node.status().leadership().leading());
            secondsWithoutLeader += isLed ? 0 : 1;
        }

        assertThat(secondsWithoutLeader).isBetween(1, 12);
    }

    @Test
    void ifNoLeaderCanCommitEachVoterTriesOnlyOnceAMinute() {
        VirtualCluster cluster = ledByN1WhileN3IsFull(75);
        FAR.forEach(cluster::kill);
        Told.of(cluster.node("n1").transferLeadership("n2"));

        cluster.pass(Duration.ofSeconds(50));

        assertThat(cluster.node("n1").status().leadership().term())
                .as("the first election, the transfer, and one attempt of each fit voter")
                .isEqualTo(5);
    }

    @Test
    void aLeaderThatHasCommittedKeepsAnsweringReadsWithoutAMajorityWithRoom() {
        VirtualCluster cluster = ledByN1WhileN3IsFull(76);
        FAR.forEach(cluster::kill);
        Told.of(cluster.node("n1").propose("needs a third disk"));

        cluster.pass(Duration.ofSeconds(10));

        assertThat(Told.of(cluster.node("n1").read(() -> "seen")).after(cluster).value())
                .isEqualTo("seen");
    }

    private static VirtualCluster ledByN1WhileN3IsFull(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 5).priority("n1", 1).started();
        cluster.log("n3").fill(true);
        cluster.pass(SECOND);
        assertThat(cluster.leader()).isEqualTo("n1");
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(longs = {86, 87, 88, 89})
    void whatARefusedAppendWasToReplaceIsNeverCalledCommitted(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        String full = cluster.leader();
        cluster.network.isolate(full);
        IntStream.range(0, 6).forEach(i -> Told.of(cluster.node(full).propose("lost " + i)));
        cluster.pass(Duration.ofMillis(50)); // durable there, and nowhere else
        cluster.log(full).fill(true);
        cluster.pass(Duration.ofSeconds(5));
        String next = cluster.nodes.keySet().stream()
                .filter(id -> cluster.node(id).status().leadership().leading() && !id.equals(full))
                .findFirst()
                .orElseThrow();
        IntStream.range(0, 4)
                .forEach(i -> Told.of(cluster.node(next).propose("kept " + i)).after(cluster));
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(3));
        cluster.network.isolate(next); // the third one needs the full one's vote
        cluster.pass(Duration.ofSeconds(5));

        long committed = cluster.log(full).hardState("default").getCommit();
        for (long index = 1; index <= committed; index++) {
            assertThat(cluster.log(full).term(index))
                    .as("index " + index)
                    .isEqualTo(cluster.log(next).term(index));
        }
        cluster.network.heal();
        cluster.log(full).fill(false);
        cluster.pass(Duration.ofSeconds(3));
        assertThat(cluster.applied(full))
                .containsExactly("kept 0", "kept 1", "kept 2", "kept 3")
                .isEqualTo(cluster.applied(next));
    }

    /** Only applied entries can be compacted, which may be the only way to make room for the others. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"false, false", "true, false", "true, true"})
    void refusedEntriesAreAppliedAsFarAsTheDiskTakesThem(boolean changesLeader, boolean restarts) {
        VirtualCluster cluster = new VirtualCluster(95, 3).started();
        cluster.pass(SECOND);
        String leader = cluster.leader();
        String full = cluster.follower();
        cluster.log(full).fill(true);
        String large = "x".repeat(DiskFullRetries.MAX_PIECE_BYTES);
        List<Long> indexes = IntStream.range(0, 6)
                .mapToObj(i -> Told.of(cluster.node(leader).propose(i + large))
                        .after(cluster)
                        .value()
                        .index())
                .toList();
        if (changesLeader) {
            Told.of(cluster.node(leader).transferLeadership(third(cluster, leader, full)))
                    .after(cluster)
                    .value();
        }

        for (long end : indexes.subList(1, 4)) {
            cluster.log(full).fillAt(end);
            cluster.pass(SECOND);
            assertThat(cluster.log(full).lastIndex()).isEqualTo(end);
            assertThat(cluster.node(full).status().appliedIndex()).isEqualTo(end);
        }

        cluster.log(full).fillAt(Long.MAX_VALUE);
        if (restarts) {
            cluster.kill(full);
            cluster.start(full);
        }
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.applied(full))
                .map(command -> command.charAt(0))
                .containsExactly('0', '1', '2', '3', '4', '5');
    }

    /** It would speak of the entries that the snapshot was to replace. */
    @Test
    void noCommitIndexIsNotedForASnapshotWhoseMarkWasRefused() {
        RaftConfig often = RaftConfig.defaults()
                .withSnapshotEntries(20)
                .withSnapshotPause(Duration.ofMillis(100))
                .withKeepEntries(2);
        VirtualCluster cluster = new VirtualCluster(90, 3).config(often).started();
        cluster.pass(SECOND);
        String full = cluster.leader();
        long before = cluster.log(full).hardState("default").getCommit();
        cluster.network.isolate(full);
        IntStream.range(0, 60).forEach(i -> Told.of(cluster.node(full).propose("lost " + i)));
        cluster.pass(Duration.ofSeconds(5));
        String next = cluster.nodes.keySet().stream()
                .filter(id -> cluster.node(id).status().leadership().leading() && !id.equals(full))
                .findFirst()
                .orElseThrow();
        IntStream.range(0, 40)
                .forEach(i -> Told.of(cluster.node(next).propose("kept " + i)).after(cluster));
        cluster.log(full).refuseMarks(true);
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(3));
        assertThat(cluster.log(full).hardState("default").getCommit()).isEqualTo(before);
        cluster.log(full).refuseMarks(false);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.applied(full)).hasSize(40).isEqualTo(cluster.applied(next));
    }

    @Test
    void aNodeAloneRefusesWhileItsDiskIsFullAndGoesOnByItself() {
        VirtualCluster cluster = new VirtualCluster(85, 1).started();
        cluster.log("n1").syncTime(Duration.ofMillis(50));
        List<Told<Applied<Long>>> before = IntStream.range(0, 200)
                .mapToObj(i -> {
                    Told<Applied<Long>> told = Told.of(cluster.node("n1").propose("before " + i));
                    cluster.pass(Duration.ofMillis(1));
                    if (i == 100) {
                        cluster.log("n1").fill(true); // with appends under way
                    }
                    return told;
                })
                .toList();
        cluster.pass(SECOND);
        assertThat(before.get(199).error()).isInstanceOf(RaftException.Overloaded.class);
        assertThat(cluster.node("n1").status().leadership().leading())
                .as("there is nobody else")
                .isTrue();
        cluster.log("n1").fill(false);
        cluster.pass(SECOND);
        List<Told<Applied<Long>>> kept =
                before.stream().filter(told -> !told.failed()).toList();
        assertThat(kept).hasSizeBetween(60, 101).allMatch(Told::done);
        assertThat(cluster.applied("n1")).hasSize(kept.size());
    }
}
