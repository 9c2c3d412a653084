package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.ClusterSteps;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Session;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** What becomes of a follower's proposals while the connection to the leader is full, or the leader does not answer. */
class OutgoingProposalsTest {
    private static final Duration TICK = VirtualCluster.CONFIG.heartbeatInterval();
    private static final Duration ELECTION_TIMEOUT = VirtualCluster.CONFIG.electionTimeout();

    private final VirtualCluster cluster = new VirtualCluster(1, 3).started();
    private final String leader = cluster.leader();
    private final String follower = cluster.follower();
    private final String third = ClusterSteps.third(cluster, leader, follower);
    private final String address = cluster.member(leader).address();
    private final RaftNode<String, Long> node = cluster.node(follower);

    @BeforeEach
    void followForAWhile() {
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(3));
    }

    @Test
    void proposalsSessionsAndStreamsWaitForAFullConnectionWhileReadsAreAnswered() {
        Session<String, Long> session = Told.of(node.session()).after(cluster).value();
        Runnable drain = cluster.network.stalls.fill(address);
        List<Told<?>> writes = List.of(
                Told.of(node.propose("a")),
                Told.of(session.propose("b")),
                Told.of(node.proposeAll(Flux.just("c", "d", "e")).collectList()));

        cluster.pass(ELECTION_TIMEOUT.multipliedBy(5));
        assertThat(writes).noneMatch(Told::done);
        assertThat(Told.of(node.read(() -> "read")).after(cluster).value()).isEqualTo("read");
        drain.run();
        cluster.pass(TICK);

        assertThat(writes).allSatisfy(write -> assertThat(write.value()).isNotNull());
        assertThat(cluster.applied(leader)).containsExactly("a", "b", "c", "d", "e");
    }

    @Test
    @Tag("slow")
    void theBudgetOfProposalsBoundsWhatWaits() {
        cluster.network.stalls.fill(address);
        int budget = VirtualCluster.CONFIG.maxPendingProposals();
        List<Told<Applied<Long>>> writes = IntStream.rangeClosed(0, budget)
                .mapToObj(i -> Told.of(node.propose("w")))
                .toList();
        cluster.pass(TICK);

        assertThat(cluster.network.stalls.waitingFor(address)).isEqualTo(budget);
        assertThat(writes.get(budget).error())
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("maxPendingProposals");
    }

    @Test
    void aProposalThatWaitsUntilItsTimeIsOverIsOverloadedAndNeverApplied() {
        Runnable drain = cluster.network.stalls.fill(address);
        Told<Applied<Long>> write = Told.of(node.propose("late"));
        cluster.pass(VirtualCluster.CONFIG.requestTimeout().plus(ELECTION_TIMEOUT));

        assertThat(write.error())
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("waited for the connection to the leader " + leader);
        assertThat(cluster.network.stalls.waitingFor(address)).isZero();
        drain.run();
        cluster.pass(TICK);
        assertThat(cluster.applied(leader)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProposalThatWaitsCanBeWithdrawn(boolean drainsAtOnce) {
        Runnable drain = cluster.network.stalls.fill(address);
        Disposable write = node.propose("withdrawn").subscribe();
        cluster.pass(TICK);
        write.dispose();
        if (!drainsAtOnce) {
            cluster.pass(ELECTION_TIMEOUT);
            assertThat(cluster.network.stalls.waitingFor(address)).isZero();
        }
        drain.run();
        cluster.pass(TICK);

        assertThat(cluster.applied(leader)).isEmpty();
    }

    @Test
    void aProposalDoesNotLeaveWhenTooLittleTimeIsLeftForItsAnswer() {
        Runnable drain = cluster.network.stalls.fill(address);
        Told<Applied<Long>> write = Told.of(node.propose("late"));
        cluster.pass(VirtualCluster.CONFIG.requestTimeout().minus(TICK.multipliedBy(2)));
        drain.run();
        cluster.pass(TICK);

        assertThat(write.error()).isInstanceOf(RaftException.Overloaded.class);
        assertThat(cluster.applied(leader)).isEmpty();
    }

    @Test
    void aProposalThatWaitsIsToldThatItsNodeHasStopped() {
        cluster.network.stalls.fill(address);
        Told<Applied<Long>> write = Told.of(node.propose("a")).after(cluster);
        ClusterSteps.stop(cluster, follower);

        assertThat(write.error()).isInstanceOf(RaftException.Stopped.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProposalThatWaitsGoesToTheNextLeaderAlone(boolean followerLeadsNext) {
        Runnable drain = cluster.network.stalls.fill(address);
        Told<Applied<Long>> write = Told.of(node.propose("a"));
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(3));
        handOver(followerLeadsNext);
        cluster.pass(ELECTION_TIMEOUT);

        assertThat(write.value().result()).isEqualTo(1);
        drain.run();
        cluster.pass(ELECTION_TIMEOUT);
        assertThat(cluster.applied(follower)).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProposalAtAFrozenLeaderEndsSoonAfterAnotherMemberLeads(boolean followerLeadsNext) {
        String next = followerLeadsNext ? follower : third;
        cluster.network.stalls.holdAnswers(leader);
        cluster.network.lose(message -> message.getFrom().equals(leader)
                || message.getTo().equals(leader)
                || (message.getType() == MessageType.MSG_PRE_VOTE
                        && !message.getFrom().equals(next)));
        Told<Applied<Long>> write = Told.of(node.propose("a"));

        for (int ticks = 0;
                ticks < 50 && !next.equals(node.status().leadership().leaderId());
                ticks++) {
            assertThat(write.done()).isFalse();
            cluster.pass(TICK);
        }
        cluster.pass(TICK.multipliedBy(2));

        assertThat(write.error())
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("the former leader " + leader + " has not answered, and " + next + " leads now");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLateAnswersOfALeaderThatHasHandedOverStillCount(boolean followerLeadsNext) {
        Runnable answer = cluster.network.stalls.holdAnswers(leader);
        Told<Applied<Long>> applied = Told.of(node.propose("before"));
        cluster.pass(ELECTION_TIMEOUT.multipliedBy(2));
        handOver(followerLeadsNext);
        Told<Applied<Long>> passedOn = Told.of(node.propose("during"));

        cluster.pass(ELECTION_TIMEOUT.dividedBy(2));
        assertThat(node.status().leadership().leaderId()).isEqualTo(followerLeadsNext ? follower : third);
        assertThat(List.of(applied, passedOn)).noneMatch(Told::done);
        answer.run();
        cluster.pass(ELECTION_TIMEOUT);

        assertThat(applied.value().result()).isEqualTo(1);
        assertThat(passedOn.value().result()).isEqualTo(2);
    }

    private void handOver(boolean toFollower) {
        Told.of(cluster.node(leader).transferLeadership(toFollower ? follower : third));
    }
}
