package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.rollout.EntrySizeLimit;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Commands that {@link RaftConfig#maxProposalBytes} allows and that the log of a member cannot hold. */
class LargeEntryTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int LIMIT = 1_000;
    private static final String LARGE = "x".repeat(LIMIT);

    @Test
    void aCommandThatTheOwnLogCannotHoldIsRejected() {
        VirtualCluster cluster = new VirtualCluster(181, 1);
        cluster.log("n1").holdAtMost(LIMIT);
        cluster.started();
        assertRejected(Told.of(cluster.node("n1").propose(LARGE)).after(cluster), "1000 bytes");
        assertThat(Told.of(cluster.node("n1").propose("small")).after(cluster).value())
                .isNotNull();
    }

    @Test
    void aCommandThatTheLogOfAnotherMemberCannotHoldIsRejected() {
        VirtualCluster cluster = new VirtualCluster(182, 3).started();
        says(cluster, cluster.follower(), LIMIT);
        cluster.pass(SECOND.multipliedBy(2));
        for (String id : List.of("n1", "n2", "n3")) {
            assertRejected(Told.of(cluster.node(id).propose(LARGE)).after(cluster), "at most 1000 bytes");
            assertThat(Told.of(cluster.node(id).propose("small")).after(cluster).value())
                    .isNotNull();
        }
    }

    @Test
    void whatAMemberHasSaidCountsWhileItIsAway() {
        VirtualCluster cluster = new VirtualCluster(183, 3).started();
        String away = cluster.follower();
        says(cluster, away, LIMIT);
        cluster.pass(SECOND.multipliedBy(2));
        cluster.network.knows(new PeerStatus(away, false, Instant.EPOCH, null, null, null, null, null, null));
        cluster.pass(SECOND.multipliedBy(2));
        assertRejected(
                Told.of(cluster.node(cluster.leader()).propose(LARGE)).after(cluster),
                "the log of '" + away + "' holds entries of at most 1000 bytes");
    }

    @Test
    void aDraftIsNoSmallerThanItsEntry() {
        Payload draft = Payload.newBuilder()
                .setKind(Payload.Kind.SETTING)
                .setSessionId(Long.MAX_VALUE)
                .setSequence(1)
                .build();
        Payload stamped = draft.toBuilder()
                .setTimeMillis(Long.MAX_VALUE)
                .setRulesVersion(Integer.MAX_VALUE)
                .setFollowers(Integer.MAX_VALUE)
                .build();
        long entry = io.reactorraft.proto.Entry.newBuilder()
                .setIndex(Long.MAX_VALUE)
                .setTerm(Long.MAX_VALUE)
                .setData(stamped.toByteString())
                .build()
                .getSerializedSize();
        assertThat(EntrySizeLimit.bytes(draft)).isGreaterThanOrEqualTo(entry);
    }

    private static void says(VirtualCluster cluster, String id, long maxEntryBytes) {
        Standing standing =
                Standing.newBuilder().setMaxEntryBytes(maxEntryBytes).build();
        cluster.network.says(id, standing);
    }

    private static void assertRejected(Told<?> told, String numbers) {
        assertThat(told.error()).isInstanceOf(RaftException.Rejected.class).hasMessageContaining(numbers);
    }
}
