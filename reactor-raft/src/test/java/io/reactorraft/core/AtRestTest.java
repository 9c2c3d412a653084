package io.reactorraft.core;

import static io.reactorraft.core.Messages.after;
import static io.reactorraft.core.Messages.append;
import static io.reactorraft.core.Messages.heartbeat;
import static io.reactorraft.core.Messages.only;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.MessageType;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** When several ticks may pass for a node at once. */
class AtRestTest {

    private static final int AT_REST = 3;

    @Nested
    class AFollower {

        private final TestNode node = follower(false);

        /** Long after its start, it has just heard its leader, n2 of term 1. */
        private static TestNode follower(boolean leases) {
            TestNode node = new TestNode(
                    "n1", PaperNodes.THREE, config -> config.restTicks(AT_REST).leases(leases));
            node.tick(9);
            node.raw().step(heartbeat("n2", "n1", 1, 0));
            node.settle();
            return node;
        }

        @Test
        void aFollowerRestsWhileItHearsItsLeader() {
            assertThat(node.raw().restTicks()).isEqualTo(AT_REST);
            node.tick(node.raw().electionTicksLeft() - 5);
            assertThat(node.raw().restTicks())
                    .as("its patience is about to end")
                    .isEqualTo(1);
            node.raw().step(heartbeat("n2", "n1", 1, 0));
            assertThat(node.raw().restTicks()).isEqualTo(AT_REST);
        }

        @Test
        void aFollowerDoesNotRestWhileSomethingIsToBeCommitted() {
            node.raw().step(append("n2", "n1", 1, after(0, 0), 0, 1));
            node.settle();
            assertThat(node.raw().restTicks()).isEqualTo(1);
            node.raw().step(heartbeat("n2", "n1", 1, 1));
            assertThat(node.raw().restTicks()).isEqualTo(AT_REST);
        }

        @Test
        void aFollowerDoesNotRestWhileItKeepsLeases() {
            assertThat(follower(true).raw().restTicks()).isEqualTo(1);
        }

        @Test
        void aFollowerDoesNotRestOnceItCampaigns() {
            node.raw().campaign();
            node.settle();
            assertThat(node.raw().restTicks()).isEqualTo(1);
        }
    }

    @Nested
    class ALeader {

        private final Cluster cluster = Cluster.of(3, config -> config.restTicks(AT_REST));
        private final TestNode leader = cluster.elect(1);

        @Test
        void aLeaderRestsFromOneHeartbeatToTheNext() {
            beat();
            for (int round = 0; round < 5; round++) {
                for (int left = AT_REST; left > 0; left--) {
                    assertThat(leader.raw().restTicks()).isEqualTo(left);
                    assertThat(leader.raw().heartbeatTicksLeft()).isEqualTo(left);
                    assertThat(heartbeats()).isZero();
                    leader.tick(1);
                }
                assertThat(heartbeats()).isEqualTo(2);
            }
        }

        @Test
        void aLeaderDoesNotRestUntilEachFollowerHasAllEntriesAndTheCommitIndex() {
            cluster.lose(message -> message.getTo().equals("n3"));
            leader.propose("a");
            cluster.settle();
            assertBusy("n3 lacks an entry");

            cluster.heal();
            cluster.tick();
            cluster.tick();
            assertThat(leader.raw().restTicks()).isGreaterThan(1);
            assertThat(cluster.node(3).commands()).containsExactly("a");
        }

        @Test
        void aLeaderDoesNotRestWhileAPeerCannotBeReached() {
            leader.raw().reportUnreachable("n2");
            assertBusy("n2 may lack what was sent last");
        }

        @Test
        void aLeaderDoesNotRestWhileAReadWaits() {
            leader.raw().readIndex(ByteString.copyFromUtf8("read"));
            assertBusy("nobody has confirmed it");
            cluster.tick();
            cluster.tick();
            assertThat(leader.raw().restTicks()).isGreaterThan(1);
        }

        @Test
        void aLeaderDoesNotRestWhileItHandsLeadershipOver() {
            cluster.lose(message -> message.getType() == MessageType.MSG_TIMEOUT_NOW);
            leader.raw().transferLeadership("n2");
            assertBusy("n2 is to campaign");
        }

        @Test
        void aLeaderDoesNotRestWhileLeasesAreKept() {
            cluster.nodes().forEach(node -> node.raw().keepLeases(true));
            assertBusy("a lease is to be renewed in time");
        }

        /** Without work it finds out as soon as with it that nobody hears it. */
        @Test
        void aRestingLeaderThatIsCutOffStepsDownInTime() {
            beat();
            cluster.isolate(leader);
            for (int i = 0; i < 20; i++) {
                leader.tick(1);
                leader.settle();
            }
            assertThat(leader.raw().role()).isNotEqualTo(RaftRole.LEADER);
        }

        private void assertBusy(String because) {
            for (int i = 0; i < AT_REST; i++) {
                assertThat(leader.raw().restTicks()).as(because).isEqualTo(1);
                leader.settle();
                leader.tick(1);
                assertThat(heartbeats()).as("in each tick, since " + because).isEqualTo(2);
            }
        }

        private void beat() {
            while (heartbeats() == 0) {
                leader.tick(1);
            }
        }

        private int heartbeats() {
            return only(leader.settle(), MessageType.MSG_HEARTBEAT).size();
        }
    }
}
