package io.reactorraft.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Ending;
import io.reactorraft.Member;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A peer that was just started again may not know yet whom the group has added: its word counts only when nobody is elected. */
class RefusedWhileNobodyLeadsTest {
    private static final Refusal REMOVED = new Refusal(Verdict.REMOVED, "it was removed", 1);

    @Test
    void anElectionHasTimeToSayOtherwise() {
        VirtualCluster cluster = new VirtualCluster(5, 3).started();
        cluster.pass(Duration.ofSeconds(1));
        cluster.kill("n2");
        cluster.kill("n3");
        cluster.pass(Duration.ofSeconds(4)); // nobody leads
        cluster.network.tell("n1", "n2", REMOVED);
        cluster.network.tell("n1", "n3", REMOVED);
        cluster.pass(Duration.ofMillis(2_500));
        assertThat(cluster.machine("n1").ending()).isNull();
        cluster.start("n2");
        cluster.start("n3");
        cluster.leader();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(cluster.machine("n1").ending()).isNull();
    }

    /** Only a leader has certainly heard of that. */
    @Test
    void aNodeThatMayHaveBeenAddedAgainDoesNotEnd() {
        VirtualCluster cluster = new VirtualCluster(7, 3).started();
        cluster.pass(Duration.ofSeconds(1));
        Told<List<Member>> removed =
                Told.of(cluster.node(cluster.leader()).membership().remove("n3"));
        cluster.pass(Duration.ofSeconds(10));
        assertThat(removed.done()).isTrue();
        cluster.kill("n2");
        cluster.pass(Duration.ofSeconds(4));
        cluster.log("n3").wipe();
        Told<Ending> ended = Told.of(cluster.start("n3").closed());

        cluster.pass(Duration.ofSeconds(20));
        assertThat(ended.done()).isFalse();
    }

    /** The log never names the learner's disk, and the learner may never hear of the next leader. So a follower's word has to count. */
    @Test
    void aFollowerTellsARemovedLearnerOnceItHasAppliedAnEntryOfALaterTerm() {
        VirtualCluster cluster = new VirtualCluster(8, 3).started();
        cluster.pass(Duration.ofSeconds(1));
        String first = cluster.leader();
        Told.of(cluster.node(first).membership().add(Member.learner("n4", "host4:7000")));
        cluster.pass(Duration.ofSeconds(2));
        Standing.Builder standing = Standing.newBuilder()
                .setGroupId("default")
                .setTerm(cluster.node(first).status().leadership().term())
                .setHeldIndex(cluster.node(first).status().lastIndex());
        io.reactorraft.proto.Member learner = io.reactorraft.proto.Member.newBuilder()
                .setId("n4")
                .setDataId(ByteString.copyFromUtf8("the disk of n4.."))
                .addStandings(standing)
                .build();
        Told.of(cluster.node(first).membership().remove("n4"));
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.network.verdictOf(cluster.follower(), learner))
                .as("a refusal that names no index ends nobody")
                .extracting(Refusal::verdict, Refusal::knownIndex)
                .containsExactly(Verdict.REMOVED, 0L);

        Told.of(cluster.node(first).transferLeadership(cluster.follower()));
        cluster.pass(Duration.ofSeconds(5));

        assertThat(cluster.leader()).isNotEqualTo(first);
        assertThat(cluster.network.verdictOf(first, learner))
                .extracting(Refusal::verdict, Refusal::knownIndex)
                .containsExactly(Verdict.REMOVED, cluster.node(first).status().appliedIndex());
    }

    @Test
    void aMemberWithoutALeaderEndsIfBothPeersRefuseIt() {
        VirtualCluster cluster = new VirtualCluster(6, 3).started();
        cluster.kill("n2");
        cluster.kill("n3");
        cluster.pass(Duration.ofSeconds(4));
        cluster.network.tell("n1", "n2", REMOVED);
        cluster.network.tell("n1", "n3", REMOVED);
        cluster.pass(Duration.ofSeconds(4));
        assertThat(cluster.machine("n1").ending()).isEqualTo(Ending.REMOVED);
    }
}
