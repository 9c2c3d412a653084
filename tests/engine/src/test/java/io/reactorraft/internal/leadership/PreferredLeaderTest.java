package io.reactorraft.internal.leadership;

import static io.reactorraft.ClusterSteps.leaderOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The rules of {@code leaderPriority}, on whole nodes over virtual time. Each test begins with n1 as a new leader. */
@Tag("slow")
class PreferredLeaderTest {
    private final VirtualCluster cluster = new VirtualCluster(11, 3);
    private final List<String> events = new ArrayList<>();

    private RaftNode<String, Long> begin(int ofN1, int ofN2, int ofN3) {
        cluster.network.askPeers();
        cluster.priority("n1", ofN1).priority("n2", ofN2).priority("n3", ofN3).started();
        pass(1);
        for (String id : List.of("n2", "n1")) {
            Told.of(cluster.node(id).transferLeadership(id)).after(cluster);
        }
        assertThat(leads("n1")).isTrue();
        return cluster.node("n1");
    }

    private void pass(int seconds) {
        cluster.pass(Duration.ofSeconds(seconds));
    }

    private boolean leads(String id) {
        return cluster.node(id).status().leadership().leading();
    }

    private long term() {
        return cluster.node("n1").status().leadership().term();
    }

    private void assertNoTransferFor(int seconds) {
        long term = term();
        pass(seconds);
        assertThat(term()).isEqualTo(term);
    }

    @Test
    void theHighestPriorityLeadsAfterTenTimeoutsByOneTransferAndStays() {
        begin(-1, 1, 2);
        long term = term();

        assertNoTransferFor(9);
        pass(3);

        assertThat(leads("n3")).isTrue();
        assertThat(term()).isEqualTo(term + 1);
        assertNoTransferFor(120);
        assertThat(cluster.node("n2").status().peers())
                .extracting(peer -> Objects.requireNonNull(peer.succession()).priority())
                .containsExactly(-1, 1, 2);
    }

    @Test
    void anEqualPriorityIsNoReason() {
        begin(5, 5, Integer.MIN_VALUE);

        assertNoTransferFor(60);
    }

    @Test
    void aTransferByHandLastsForTenTimeouts() {
        begin(1, 0, 0);
        pass(30);
        Told.of(cluster.node("n1").transferLeadership("n2")).after(cluster);

        assertNoTransferFor(9);
        pass(3);
        assertThat(leads("n1")).isTrue();
    }

    @Test
    void aMemberThatTellsNoPriorityCountsAsZero() {
        cluster.network.says("n2", Standing.newBuilder().setRole("FOLLOWER").build());
        begin(-1, -7, -2);

        pass(12);

        assertThat(leads("n2")).isTrue();
    }

    @Test
    void theLowestPriorityIsElectedIfOnlyItHasTheWholeLog() {
        begin(1, 2, -1);
        cluster.network.isolate("n2");
        Told.of(cluster.node("n1").propose("only n1 and n3")).after(cluster);
        cluster.kill("n1");
        cluster.network.heal();

        assertThat(leaderOf(cluster, "n2", "n3")).isEqualTo("n3");
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 1_000})
    void aMemberThatRestartsEveryFiveSecondsNeverGetsTheLeadership(int timeoutMillis) {
        cluster.config(RaftConfig.defaults().withTimeouts(Duration.ofMillis(50), Duration.ofMillis(timeoutMillis)));
        begin(0, 1, 0);

        for (int restarts = 0; restarts < 8; restarts++) {
            cluster.kill("n2");
            cluster.start("n2");
            assertNoTransferFor(5);
        }
        pass(7);
        assertThat(leads("n2")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"silent", "full", "behind"})
    void eachBreakBeginsTheTenTimeoutsAnew(String kind) {
        begin(0, 1, 0);
        pass(5);
        if (kind.equals("full")) {
            cluster.log("n2").fill(true);
        } else {
            MessageType lost = kind.equals("silent") ? MessageType.MSG_HEARTBEAT_RESPONSE : MessageType.MSG_APPEND;
            cluster.network.lose(message -> message.getType() == lost
                    && List.of(message.getFrom(), message.getTo()).contains("n2"));
        }
        if (kind.equals("behind")) {
            Told.of(cluster.node("n1").propose("missed"));
        }
        pass(3);
        cluster.log("n2").fill(false);
        cluster.network.lose(message -> false);

        assertNoTransferFor(9);
        pass(3);
        assertThat(leads("n2")).isTrue();
    }

    @Test
    void aMemberThatPreparesToStopIsPassedOver() {
        begin(0, 2, 1);
        Told.of(cluster.node("n2").prepareToStop());

        pass(12);

        assertThat(leads("n3")).isTrue();
        assertNoTransferFor(30);
    }

    @Test
    void aLearnerOfFixedMembersIsPassedOver() {
        RaftNode<String, Long> leader = begin(0, 2, 1);
        Member learner = Member.learner("n2", cluster.member("n2").address());
        Told.of(leader.membership().reconcile(List.of(cluster.member("n1"), learner, cluster.member("n3"))));

        pass(12);

        assertThat(leads("n3")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void aStopAndACrashPreferTheHigherPriority(String preferred) {
        begin(2, preferred.equals("n2") ? 1 : 0, preferred.equals("n3") ? 1 : 0);
        pass(2);
        Told.of(cluster.node("n1").stop()).after(cluster);
        assertThat(leads(preferred)).isTrue();

        pass(10);
        cluster.start("n1");
        pass(13);
        assertThat(leads("n1")).isTrue();
        cluster.kill("n1");
        List.of("n2", "n3").forEach(id -> cluster.network.tellGone(id, "n1"));
        cluster.pass(Duration.ofMillis(100));
        assertThat(leads(preferred)).isTrue();
    }

    @Test
    void eachFailureDoublesThePauseUpToALimitAndTheWorkBeginsAgain() {
        RaftNode<String, Long> leader = begin(0, 1, 0);
        List<Long> tries = new ArrayList<>();
        cluster.network.lose(message -> message.getType() == MessageType.MSG_TIMEOUT_NOW);
        leader.whileLeader(term -> Mono.never()
                        .doFirst(() -> events.add("begins"))
                        .doOnCancel(() -> tries.add(cluster.time.now(TimeUnit.SECONDS))))
                .subscribe();

        pass(2_000);

        List<Long> pauses = new ArrayList<>();
        for (int next = 1; next < tries.size(); next++) {
            pauses.add((tries.get(next) - tries.get(next - 1)) / 10);
        }
        long longest = 1L << PreferredLeader.MAX_DOUBLINGS;
        assertThat(pauses).containsExactly(2L, 4L, 8L, 16L, 32L, longest, longest);
        assertThat(events).hasSize(tries.size() + 1);
    }

    private Sinks.Empty<Void> drainOf(RaftNode<?, ?> leader) {
        Sinks.Empty<Void> runEnded = Sinks.empty();
        leader.whileLeader(term -> Mono.never().doOnCancel(() -> events.add("cancelled")))
                .subscribe();
        leader.beforeHandover(over -> {
            events.add("drains");
            over.subscribe(nothing -> {}, failed -> {}, () -> events.add("over"));
            return runEnded.asMono();
        });
        return runEnded;
    }

    @Test
    void theHandoverWaitsForTheHookHoweverLongWhileWritesGoOn() {
        RaftNode<String, Long> leader = begin(0, 1, 0);
        Sinks.Empty<Void> runEnded = drainOf(leader);

        assertNoTransferFor(600);
        assertThat(Told.of(leader.propose("goes on")).after(cluster).value()).isNotNull();
        assertThat(events).containsExactly("drains");

        runEnded.tryEmitEmpty();
        pass(1);
        assertThat(leads("n2")).isTrue();
        assertThat(events).containsExactly("drains", "cancelled", "over");
    }

    @ParameterizedTest
    @ValueSource(strings = {"successor dies", "hook fails"})
    void aHandoverThatIsGivenUpCancelsNothing(String cause) {
        Sinks.Empty<Void> runEnded = drainOf(begin(0, 1, 0));
        pass(15);

        if (cause.equals("hook fails")) {
            runEnded.tryEmitError(new IllegalStateException("cannot tell"));
        } else {
            cluster.kill("n2");
        }
        assertNoTransferFor(3);

        assertThat(events).containsExactly("drains", "over");
    }

    @Test
    void aTransferByHandDoesNotWaitBehindAHandoverForAPriority() {
        RaftNode<String, Long> leader = begin(0, 1, 0);
        drainOf(leader);
        pass(15);

        Told.of(leader.transferLeadership("n3"));
        pass(1);

        assertThat(leads("n3")).isTrue();
        assertThat(events).containsExactly("drains", "cancelled", "over");
    }

    @Test
    void theHandoverWaitsForACallOfLeaderOnly() {
        RaftNode<String, Long> leader = begin(0, 1, 0);
        Told<Long> call = Told.of(leader.leaderOnly(term -> Mono.delay(Duration.ofSeconds(100), cluster.time)));

        assertNoTransferFor(99);
        pass(2);

        assertThat(call.value()).isZero();
        assertThat(leads("n2")).isTrue();
    }

    @Test
    void aGuardDeclinesOneSuccessorAndPutsAnotherOff() {
        RaftNode<String, Long> leader = begin(0, 2, 1);
        leader.aroundPriorityHandover((heir, handover) -> {
            events.add(heir);
            return heir.equals("n2")
                    ? Mono.empty()
                    : Mono.delay(Duration.ofSeconds(25), cluster.time).then(handover);
        });

        assertNoTransferFor(34);
        pass(4);

        assertThat(leads("n3")).isTrue();
        assertThat(events).containsExactly("n2", "n3");
    }
}
