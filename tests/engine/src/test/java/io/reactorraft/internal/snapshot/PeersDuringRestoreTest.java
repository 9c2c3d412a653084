package io.reactorraft.internal.snapshot;

import static io.reactorraft.ClusterSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node tells its core which data directories the log records, and from which one each answer comes. */
class PeersDuringRestoreTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MOMENT = Duration.ofMillis(20);
    private static final RaftConfig OFTEN = RaftConfig.defaults()
            .withSnapshotEntries(20)
            .withSnapshotPause(Duration.ofMillis(100))
            .withKeepEntries(2);

    /** The member can be elected meanwhile. Its directory of the members is still the old one. */
    @Test
    void aMemberCountsNoReplacedDiskWhileItInstallsTheSnapshotThatTellsOfIt() {
        VirtualCluster cluster = new VirtualCluster(52, 5).config(OFTEN).started();
        cluster.pass(SECOND);
        String leader = cluster.leader();
        List<String> followers = cluster.nodes.keySet().stream()
                .filter(id -> !id.equals(leader))
                .sorted()
                .toList();
        String away = followers.get(0);
        String replaced = followers.get(1);
        ByteString oldDisk = dataId(cluster, replaced);
        cluster.network.isolate(away);
        cluster.kill(replaced);
        Told.of(cluster.node(leader).membership().replace(replaced));
        cluster.pass(SECOND.multipliedBy(5));
        cluster.join(replaced, cluster.member(leader).address());
        cluster.pass(SECOND.multipliedBy(10));
        write(cluster, leader, 0, 100);
        ByteString newDisk = dataId(cluster, replaced);
        cluster.slowness().restoresIn(away, Duration.ofMinutes(1));
        cluster.network.heal();
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(cluster.node(away).status().catchUps())
                .extracting(CatchUp::phase)
                .contains(CatchUp.Phase.RESTORING);
        assertThat(cluster.network.verdictOf(
                        away,
                        Member.newBuilder().setId(replaced).setDataId(newDisk).build()))
                .as("the successor must not end")
                .extracting(Refusal::verdict)
                .isEqualTo(Verdict.NOT_YET);
        cluster.network.isolate(away);
        cluster.pass(SECOND.multipliedBy(3));
        long term = cluster.node(away).status().leadership().term();

        grantPreVote(cluster, away, leader, dataId(cluster, leader));
        grantPreVote(cluster, away, replaced, oldDisk);
        cluster.pass(MOMENT);
        assertThat(cluster.node(away).status().leadership().term()).isEqualTo(term);
        grantPreVote(cluster, away, leader, dataId(cluster, leader));
        grantPreVote(cluster, away, replaced, newDisk);
        cluster.pass(MOMENT);
        assertThat(cluster.node(away).status().leadership().term()).isEqualTo(term + 1);
    }

    @Test
    void aMemberCountsNoReplacedDiskOnceItHasAppliedTheChange() {
        VirtualCluster cluster = new VirtualCluster(54, 3).started();
        String leader = cluster.leader();
        String replaced = cluster.follower();
        ByteString oldDisk = dataId(cluster, replaced);
        cluster.kill(replaced);
        Told.of(cluster.node(leader).membership().replace(replaced));
        cluster.pass(SECOND.multipliedBy(5));
        cluster.join(replaced, cluster.member(leader).address());
        cluster.pass(SECOND.multipliedBy(10));
        ByteString newDisk = dataId(cluster, replaced);
        cluster.network.isolate(leader);
        cluster.pass(SECOND.multipliedBy(5));
        long term = cluster.node(leader).status().leadership().term();

        grantPreVote(cluster, leader, replaced, oldDisk);
        cluster.pass(MOMENT);
        assertThat(cluster.node(leader).status().leadership().term()).isEqualTo(term);
        grantPreVote(cluster, leader, replaced, newDisk);
        cluster.pass(MOMENT);
        assertThat(cluster.node(leader).status().leadership().term()).isEqualTo(term + 1);
    }

    private static ByteString dataId(VirtualCluster cluster, String id) {
        return ByteString.copyFrom(HexFormat.of()
                .parseHex(cluster.node(cluster.leader()).membership().dataId(id)));
    }

    private static void grantPreVote(VirtualCluster cluster, String candidate, String voter, ByteString dataId) {
        cluster.network.deliver(
                Message.newBuilder()
                        .setType(MessageType.MSG_PRE_VOTE_RESPONSE)
                        .setFrom(voter)
                        .setTo(candidate)
                        .setTerm(cluster.node(candidate).status().leadership().term() + 1)
                        .build(),
                dataId);
    }

    /** Such a node does not know where its peers are. */
    @Test
    void aNewVoterDoesNotCampaignUntilItHasRestoredItsFirstSnapshot() {
        VirtualCluster cluster = new VirtualCluster(53, 3).config(OFTEN).started();
        String leader = cluster.leader();
        write(cluster, leader, 0, 100);
        cluster.slowness().restoresIn("n4", Duration.ofMinutes(1));
        Told.of(cluster.node(leader).membership().add(cluster.member("n4")));
        RaftNode<String, Long> added = cluster.join("n4", cluster.member(leader).address());
        cluster.pass(SECOND.multipliedBy(10));
        cluster.network.isolate("n4");
        write(cluster, leader, 100, 200);
        cluster.network.heal();
        cluster.pass(SECOND.multipliedBy(10));
        assertThat(cluster.node(leader).membership().members()).hasSize(4).noneMatch(member -> member.learner());

        cluster.network.isolate("n4");
        cluster.pass(SECOND.multipliedBy(10));

        assertThat(cluster.network.preVotesAskedBy("n4")).isZero();
        assertThat(added.status().catchUps()).extracting(CatchUp::phase).contains(CatchUp.Phase.RESTORING);
    }
}
