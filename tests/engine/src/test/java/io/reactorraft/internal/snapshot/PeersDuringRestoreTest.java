package io.reactorraft.internal.snapshot;

import static io.reactorraft.ClusterSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.Role;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that installs a leader's snapshot must not count the vote of a replaced data directory. */
class PeersDuringRestoreTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final RaftConfig OFTEN = RaftConfig.defaults()
            .withSnapshotEntries(20)
            .withSnapshotPause(Duration.ofMillis(100))
            .withKeepEntries(2);

    /** The member can be elected meanwhile, and would count the vote of the old disk as that of the new one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberRefusesAReplacedDiskWhileItInstallsTheSnapshotThatTellsOfIt(boolean isMarkDurable) {
        VirtualCluster cluster = new VirtualCluster(52, 5).config(OFTEN).started();
        cluster.pass(SECOND);
        String leader = cluster.leader();
        List<String> followers = cluster.nodes.keySet().stream()
                .filter(id -> !id.equals(leader))
                .sorted()
                .toList();
        String away = followers.get(0);
        String replaced = followers.get(1);
        Member.Builder beforeReplacement = Member.newBuilder()
                .setId(replaced)
                .setDataId(ByteString.copyFrom(
                        HexFormat.of().parseHex(cluster.node(away).membership().dataId(replaced))));
        cluster.network.isolate(away);
        cluster.kill(replaced);
        Told.of(cluster.node(leader).membership().replace(replaced));
        cluster.pass(SECOND.multipliedBy(5));
        write(cluster, leader, 0, 100);
        SnapshotMetadata snapshot = cluster.log(leader).snapshotMark("default");
        long awayIndex = cluster.node(away).status().appliedIndex();
        Member oldDisk = beforeReplacement
                .addStandings(Standing.newBuilder()
                        .setGroupId("default")
                        .setFounding(Roster.of(snapshot.getConfState(), snapshot.getGroup())
                                .founding())
                        .setIsNoted(true)
                        .setHeldIndex(awayIndex + 1))
                .build();
        assertThat(cluster.network.verdictOf(away, oldDisk)).isNull();
        cluster.slowness().restoresIn(away, Duration.ofMinutes(1));
        if (!isMarkDurable) {
            cluster.log(away).stall();
        }

        cluster.network.heal();
        cluster.pass(SECOND.multipliedBy(5));

        assertThat(cluster.node(away).status().appliedIndex() > awayIndex).isEqualTo(isMarkDurable);
        assertThat(cluster.node(away).status().catchUps()).isNotEmpty();
        assertThat(cluster.network.verdictOf(away, oldDisk))
                .isNotNull()
                .extracting(Refusal::verdict)
                .isEqualTo(Verdict.WIPED);
    }

    /** Such a node does not check its peers yet, so it must not count their votes. */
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
        for (int i = 0; i < 100; i++) {
            cluster.pass(Duration.ofMillis(100));
            assertThat(added.status().leadership().role()).isIn(Role.FOLLOWER, Role.LEARNER);
        }

        assertThat(added.status().catchUps()).extracting(CatchUp::phase).contains(CatchUp.Phase.RESTORING);
    }
}
