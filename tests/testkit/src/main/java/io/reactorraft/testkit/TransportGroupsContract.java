package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport.Identity;
import io.reactorraft.spi.Transport.Refusal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** What every {@link io.reactorraft.spi.Transport} owes groups that share it: each has its own members, verdicts and generation. */
abstract class TransportGroupsContract extends TransportExchangesContract {
    private static final String OTHER = "other";

    /** A group beside that of the {@link TransportNode}. */
    private static final class Second {
        private final TransportNode node;
        private final RecordingReceiver ear = new RecordingReceiver();
        private Disposable joined;

        Second(TransportNode node) {
            this.node = node;
            joined = node.transport().join(OTHER, ear);
        }

        void peers(TransportNode... peers) {
            node.transport()
                    .peers(
                            OTHER,
                            List.of(peers).stream().map(TransportNode::member).toList());
        }

        void startAnew(String run) {
            joined.dispose();
            ear.standingAt(
                    Standing.newBuilder().setRunId(ByteString.copyFromUtf8(run)).build());
            joined = node.transport().join(OTHER, ear);
        }

        /** The group's next receiver has a data id of its own. */
        void rejoinAs(ByteString dataId) {
            joined.dispose();
            ear.standingAt(
                    Standing.newBuilder().setRunId(dataId).setDataId(dataId).build());
            joined = node.transport().join(OTHER, ear);
        }

        void send(Second peer, long index) {
            node.transport()
                    .send(
                            OTHER,
                            node.append(peer.node, index).toBuilder()
                                    .setGroupId(OTHER)
                                    .build());
        }

        List<Long> heardIndexes() {
            return ear.messages().stream().map(Message::getIndex).toList();
        }

        /** Sends until it is heard. */
        void awaitWayTo(Second peer) {
            peer.await("hears the second group", () -> {
                send(peer, 1);
                return peer.heardIndexes().contains(1L);
            });
        }

        void awaitNoWayTo(Second peer) {
            Message message =
                    node.append(peer.node, 1).toBuilder().setGroupId(OTHER).build();
            await("reaches nobody", () -> {
                node.transport().send(OTHER, message);
                return ear.unreachable().contains(peer.node.id());
            });
        }

        void await(String what, BooleanSupplier condition) {
            assertThat(ear.await(SOON, heard -> condition.getAsBoolean()))
                    .as("'%s' %s", node.id(), what)
                    .isTrue();
        }
    }

    private void introduce(TransportNode a, TransportNode b, Second ofA, Second ofB) {
        ofA.peers(a, b);
        ofB.peers(a, b);
        introduce(a, b);
        ofA.awaitWayTo(ofB);
        ofB.awaitWayTo(ofA);
        for (RecordingReceiver ear : List.of(a.ear(), b.ear(), ofA.ear, ofB.ear)) {
            ear.forget();
        }
    }

    @Test
    void oneGroupsVerdictIsToldToThatGroupAloneAndTheOthersGoOn() {
        for (Verdict verdict : List.of(Verdict.REMOVED, Verdict.WIPED, Verdict.WRONG_GENERATION)) {
            TransportNode a = start("a");
            TransportNode b = start("b");
            Second ofA = new Second(a);
            Second ofB = new Second(b);
            introduce(a, b, ofA, ofB);
            Refusal refusal = new Refusal(verdict, "it does not belong here", 7);

            ofA.ear.judging(peer -> refusal);
            ofA.peers(a);
            ofB.await("is told", () -> ofB.ear.refusals().equals(List.of(refusal)));
            ofB.awaitNoWayTo(ofA);

            a.send(b, 1);
            b.send(a, 1);
            a.awaitHeard(1);
            b.awaitHeard(1);
            for (TransportNode node : List.of(a, b)) {
                assertThat(node.ear().refusals()).isEmpty();
                assertThat(node.ear().unreachable()).isEmpty();
                assertThat(node.ear().gone()).isEmpty();
            }
            assertThat(statusOf(b, GROUP).reachable()).isTrue();
            assertThat(statusOf(b, OTHER).reachable()).isFalse();
            a.transport().close().block(SOON);
            b.transport().close().block(SOON);
        }
    }

    @Test
    void aGroupWithoutAVerdictKeepsNoOtherWaiting() {
        TransportNode a = start("a");
        TransportNode b = start("b");
        Second ofA = new Second(a);
        Second ofB = new Second(b);
        ofB.ear.judging(peer -> new Refusal(Verdict.NOT_YET, "it reads its log back"));
        ofA.peers(a, b);

        introduce(a, b);
        ofA.await("is told", () -> ofA.ear.refusals().stream().anyMatch(Refusal::isNotYet));
        assertThat(ofB.ear.met()).isEmpty();
        assertThat(ofB.ear.messages()).isEmpty();

        ofB.ear.judging(peer -> null);
        ofB.peers(a, b);
        ofA.awaitWayTo(ofB);
        assertThat(a.ear().unreachable()).isEmpty();
    }

    @Test
    void aGroupThatIsStartedAnewIsGoneAndMetAgainByItsOwnPeersAlone() {
        TransportNode a = start("a");
        TransportNode b = start("b");
        Second ofA = new Second(a);
        Second ofB = new Second(b);
        introduce(a, b, ofA, ofB);

        ofB.startAnew("second run");
        ofA.await("takes the first run for gone", () -> ofA.ear.gone().contains("b"));
        ofA.await(
                "meets the second run",
                () -> ofA.ear.met().stream()
                        .flatMap(met -> met.getStandingsList().stream())
                        .anyMatch(standing -> standing.getRunId().toStringUtf8().equals("second run")));
        ofA.awaitWayTo(ofB);
        ofB.awaitWayTo(ofA);
        assertThat(a.ear().gone()).isEmpty();
        assertThat(a.ear().unreachable()).isEmpty();
    }

    @Test
    void aGroupThatRejoinsGetsNothingFromTheVerdictOnItsEarlierData() {
        TransportNode a = start("a");
        TransportNode b = start("b");
        assumeTrue(a.transport().supportsRejoin(), "this transport does not support rejoin");
        Second ofA = new Second(a);
        Second ofB = new Second(b);
        introduce(a, b, ofA, ofB);
        ByteString fresh = ByteString.copyFromUtf8("new data of b");
        Refusal wiped = new Refusal(Verdict.WIPED, "it was not replaced", 7);
        ofA.ear.judging(peer -> peer.getStandingsList().stream()
                        .anyMatch(shown -> shown.getDataId().equals(fresh))
                ? wiped
                : null);

        ofB.rejoinAs(fresh);
        ofB.await("is refused", () -> {
            ofA.send(ofB, 2);
            ofB.send(ofA, 2);
            return ofB.ear.refusals().contains(wiped);
        });
        a.awaitWayTo(b);
        b.awaitWayTo(a);
        assertThat(ofA.heardIndexes()).doesNotContain(2L);
        assertThat(ofB.heardIndexes()).doesNotContain(2L);
        assertThat(a.ear().unreachable()).isEmpty();

        ofA.ear.judging(peer -> null).forget();
        ofB.ear.forget();
        ofA.peers(a, b);
        ofA.awaitWayTo(ofB);
        ofB.awaitWayTo(ofA);
        assertThat(ofA.ear.dataIds()).endsWith(fresh);
    }

    /** Its own generation counts for each group: one of them may have been forced to go on alone. */
    @Test
    void groupsOfAllGenerationsAndTagsStartInAnyOrder() {
        TransportNode a = start("a");
        Identity first = a.identity();
        for (long generation : new long[] {Identity.NO_GENERATION, 1, 0}) {
            Identity another = new Identity(
                    first.clusterId(),
                    generation,
                    first.self().toBuilder()
                            .putTags("of", "generation " + generation)
                            .build(),
                    TransportNode.boot());
            assertThat(a.transport().start(another, a.listenAddress()).block(SOON))
                    .isEqualTo(a.address());
        }
    }

    @Test
    void aGroupOfAnEarlierGenerationIsRefusedByThatGroupAlone() {
        TransportNode a = start("a");
        TransportNode b = start("b");
        Second ofA = new Second(a);
        Second ofB = new Second(b);
        ofA.ear.standingAt(Standing.newBuilder().setGeneration(0).build());
        ofB.ear.standingAt(Standing.newBuilder().setGeneration(1).build());
        ofA.peers(a, b);
        ofB.peers(a, b);

        introduce(a, b);
        ofA.await(
                "is told",
                () -> ofA.ear.refusals().stream().anyMatch(refusal -> refusal.verdict() == Verdict.WRONG_GENERATION));
        assertThat(ofB.ear.met()).isEmpty();
        assertThat(a.ear().refusals()).isEmpty();
    }

    /** An idiom of users: {@code node.stop().then(transport.close())}. */
    @Test
    void nothingHappensBeforeASubscription() {
        TransportNode a = start("a");
        TransportNode b = start("b");
        introduce(a, b);
        b.ear().answering(body -> {
            throw new AssertionError("nobody asked");
        });
        var unusedProbe = a.transport().probe(a.listenAddress());
        var unusedStart = transport().start(TransportNode.identity("c", b.address()), anyAddress());
        var unusedRequest = a.transport().request(GROUP, b.address(), ByteBuffer.allocate(1));
        var unusedSnapshot = a.transport()
                .sendSnapshot(
                        "b",
                        SnapshotMetadata.newBuilder().setGroupId(GROUP).build(),
                        Flux.error(new AssertionError("nobody asked")));
        var unusedClose = a.transport().close();

        a.send(b, 1);
        b.awaitHeard(1);
        assertThat(b.ear().snapshotBuffers()).isEmpty();
    }

    private static PeerStatus statusOf(TransportNode node, String groupId) {
        return node.transport().status(groupId).get(0);
    }
}
