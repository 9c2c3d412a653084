package io.reactorraft.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.ClusterSteps;
import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Role;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Handing leadership over, and what leader-only work sees of it, on whole nodes over virtual time. */
class TransferRequestsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    @Test
    void leadershipGoesToWhoeverIsNamedAndTheWorkGoesWithIt() {
        VirtualCluster cluster = new VirtualCluster(51, 3).started();
        String old = cluster.leader();
        String next = cluster.follower();
        List<String> order = new ArrayList<>();
        cluster.node(old)
                .whileLeader(leadership ->
                        Flux.never().doOnCancel(() -> order.add("cancelled")).doOnSubscribe(s -> order.add("begins")))
                .subscribe();
        cluster.node(old).leadership().subscribe(shown -> order.add(shown.role().name()));
        cluster.node(next)
                .whileLeader(leadership -> Mono.fromRunnable(() -> order.add("moved")))
                .subscribe();
        Told<Leadership> told = Told.of(cluster.node(old).transferLeadership(next));
        cluster.pass(Duration.ofMillis(500));
        assertThat(told.value().leaderId()).isEqualTo(next);
        assertThat(cluster.node(next).status().leadership().leading()).isTrue();
        assertThat(order)
                .startsWith("begins", "LEADER", "cancelled", "FOLLOWER")
                .contains("moved");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void proposalsWaitForTheEndOfATransfer(boolean succeeds) {
        VirtualCluster cluster = new VirtualCluster(51, 3).started();
        cluster.pass(SECOND);
        String old = cluster.leader();
        String next = cluster.follower();
        String third = ClusterSteps.third(cluster, old, next);
        cluster.network.isolate(next);
        Told.of(cluster.node(old).propose("lacking at the successor")).after(cluster);
        Told.of(cluster.node(old).transferLeadership(next));
        cluster.pass(Duration.ofMillis(100));

        Told<?> atTheLeader = Told.of(cluster.node(old).propose("at the leader"));
        Told<?> forwarded = Told.of(cluster.node(third).propose("forwarded"));
        cluster.pass(Duration.ofMillis(100));
        assertThat(atTheLeader.done()).isFalse();
        assertThat(forwarded.done()).isFalse();
        if (succeeds) {
            cluster.network.heal();
        }
        cluster.pass(SECOND.multipliedBy(2));

        assertThat(atTheLeader.value()).isNotNull();
        assertThat(forwarded.value()).isNotNull();
        assertThat(cluster.node(next).status().leadership().leading()).isEqualTo(succeeds);
        assertThat(cluster.applied(third)).containsOnlyOnce("at the leader", "forwarded");
    }

    @Test
    void aParkedProposalGoesToTheNextLeaderBeforeTheNextTick() {
        VirtualCluster cluster = new VirtualCluster(51, 3).started();
        cluster.pass(SECOND);
        String old = cluster.leader();
        Told.of(cluster.node(old).transferLeadership(cluster.follower()));
        cluster.pass(Duration.ofMillis(1));

        Told<?> parked = Told.of(cluster.node(old).propose("parked"));
        cluster.pass(Duration.ofMillis(20));

        assertThat(cluster.leader()).isNotEqualTo(old);
        assertThat(parked.value()).isNotNull();
    }

    @Test
    void aTransferThatOutlastsTheRequestIsNamedAsTheCause() {
        VirtualCluster cluster = new VirtualCluster(51, 3)
                .config(VirtualCluster.CONFIG.withRequestTimeout(Duration.ofMillis(300)))
                .started();
        cluster.pass(SECOND);
        String old = cluster.leader();
        String next = cluster.follower();
        cluster.network.isolate(next);
        Told.of(cluster.node(old).transferLeadership(next));
        cluster.pass(Duration.ofMillis(100));

        Told<?> late = Told.of(cluster.node(old).propose("late"));
        cluster.pass(SECOND.multipliedBy(2));

        assertThat(late.error())
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("the leader still hands its leadership over");
        assertThat(cluster.applied(old)).doesNotContain("late");
    }

    @Test
    void anyMemberCanBeAsked() {
        VirtualCluster cluster = new VirtualCluster(52, 3).started();
        cluster.pass(SECOND);
        String follower = cluster.follower();
        Told<Leadership> told = Told.of(cluster.node(follower).transferLeadership(follower));
        cluster.pass(Duration.ofMillis(500));
        assertThat(told.value().role()).isEqualTo(Role.LEADER);
    }

    @Test
    void aTransferToTheCurrentLeaderIsDoneAtOnce() {
        VirtualCluster cluster = new VirtualCluster(53, 3).started();
        long term = cluster.node(cluster.leader()).status().leadership().term();
        Told<Leadership> told = Told.of(cluster.node(cluster.leader()).transferLeadership(cluster.leader()));
        assertThat(told.after(cluster).value().term()).isEqualTo(term);
    }

    @Test
    void aTransferToAnUnknownMemberIsRefusedByName() {
        VirtualCluster cluster = new VirtualCluster(54, 3).started();
        cluster.pass(SECOND);
        for (String asked : List.of(cluster.leader(), cluster.follower())) {
            Told<Leadership> told = Told.of(cluster.node(asked).transferLeadership("n9"));
            assertThat(told.after(cluster).error())
                    .isInstanceOf(RaftException.Rejected.class)
                    .hasMessage("there is no member 'n9'; members: n1, n2, n3");
        }
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.node("n1").transferLeadership(" "));
    }

    @Test
    void whereTheOtherWasLostAMomentAgoTheOldLeaderGoesOnAndTheCallerIsToldInTime() {
        VirtualCluster cluster = new VirtualCluster(55, 3).started();
        String leader = cluster.leader();
        String away = cluster.follower();
        cluster.network.isolate(away);
        Told<Leadership> told = Told.of(cluster.node(leader).transferLeadership(away));
        cluster.pass(Duration.ofMillis(1_900));
        assertThat(told.done()).isFalse();
        cluster.pass(Duration.ofMillis(200));
        assertThat(told.error())
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("may still");
        assertThat(Told.of(cluster.node(leader).propose("goes on"))
                        .after(cluster)
                        .value())
                .isNotNull();
    }

    @Test
    void aTransferFailsWithoutALeaderOrOnANodeThatHasEnded() {
        VirtualCluster cluster = new VirtualCluster(56, 3);
        RaftNode<String, Long> alone = cluster.start("n1");
        cluster.pass(SECOND);
        assertThat(Told.of(alone.transferLeadership("n2")).after(cluster).error())
                .isInstanceOf(RaftException.NotLeader.class);
        alone.stop().subscribe();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(Told.of(alone.transferLeadership("n2")).error()).isInstanceOf(RaftException.Stopped.class);
        assertThat(Told.of(alone.leaderOnly(leadership -> Mono.just(1))).error())
                .isInstanceOf(RaftException.Stopped.class);
    }

    @Test
    void aStopCancelsTheWorkBeforeLeadershipIsHandedOver() {
        VirtualCluster cluster = new VirtualCluster(57, 3).started();
        cluster.pass(SECOND);
        String leader = cluster.leader();
        List<String> order = new ArrayList<>();
        cluster.node(leader)
                .whileLeader(leadership -> Flux.never()
                        .doOnCancel(() -> order.add("cancelled while "
                                + cluster.node(leader).status().leadership().role())))
                .subscribe(each -> {}, error -> {}, () -> order.add("completes"));
        cluster.node(leader).stop().subscribe();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(order).containsExactly("cancelled while LEADER", "completes");
    }
}
