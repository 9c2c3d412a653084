package io.reactorraft.internal.leadership;

import static io.reactorraft.ClusterSteps.leaderOf;
import static io.reactorraft.ClusterSteps.others;
import static io.reactorraft.ClusterSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.Member;
import io.reactorraft.Peer;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** "Caught up" means the state: who is chosen as the next leader, and who is refused. On whole nodes over virtual time. */
class SuccessorsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration RESTORE = Duration.ofSeconds(25);

    private final VirtualCluster cluster = new VirtualCluster(7, 3).config(VirtualCluster.CONFIG.withKeepEntries(0));

    /** Each test runs with either follower as the bad one, so that no order of the ids passes by luck. */
    private void begin() {
        cluster.network.askPeers();
        List.of("n1", "n2", "n3").forEach(id -> cluster.slowness().appliesAfter(id, Duration.ZERO));
        cluster.started().pass(SECOND);
        Told.of(cluster.node("n1").transferLeadership("n1"));
        cluster.pass(SECOND);
    }

    /** Returns within a millisecond after the leader has heard that the member has the whole log. */
    private void letRestore(String id) {
        cluster.kill(id);
        compact();
        cluster.start(id);
        cluster.slowness().restoresIn(id, RESTORE);
        for (int millis = 0; millis < 5_000 && cluster.log(id).firstIndex() < 20; millis++) {
            cluster.pass(Duration.ofMillis(1));
        }
        cluster.pass(Duration.ofMillis(5));
        assertThat(cluster.log(id).firstIndex()).isGreaterThan(20);
        assertThat(cluster.log(id).lastIndex()).isEqualTo(cluster.log("n1").lastIndex());
    }

    /** The log is cut at the older of two snapshots. */
    private void compact() {
        for (int snapshots = 0; snapshots < 2; snapshots++) {
            write(cluster, "n1", 0, 20);
            Told.of(cluster.node("n1").snapshot());
            cluster.pass(SECOND.multipliedBy(2));
        }
    }

    private void letFallBehind(String id, Duration since) {
        cluster.slowness().appliesAfter(id, RESTORE);
        write(cluster, "n1", 0, 100);
        cluster.pass(since);
    }

    private static String other(String id) {
        return id.equals("n2") ? "n3" : "n2";
    }

    private @Nullable String obstacle(String seenBy, String id) {
        Peer peer = cluster.node(seenBy).status().peers().stream()
                .filter(each -> each.member().id().equals(id))
                .findFirst()
                .orElseThrow();
        return Objects.requireNonNull(peer.succession()).obstacle();
    }

    private void assertOnlyOneElectionLeadsTo(String next, Runnable cause) {
        long term = cluster.node("n1").status().leadership().term();
        cause.run();
        cluster.pass(Duration.ofMillis(300));
        Leadership now = cluster.node(next).status().leadership();
        assertThat(now.leading()).as("%s", now).isTrue();
        assertThat(now.term()).isEqualTo(term + 1);
    }

    private void assertRefused(String id, String why) {
        for (String asked : List.of("n1", other(id))) {
            Told<Leadership> told = Told.of(cluster.node(asked).transferLeadership(id));
            for (int step = 0; step < 20; step++) {
                Told<?> written = Told.of(cluster.node("n1").propose("goes on"));
                cluster.pass(Duration.ofMillis(20));
                assertThat(written.value()).isNotNull();
            }
            assertThat(told.error())
                    .isInstanceOf(RaftException.Rejected.class)
                    .hasMessage("'" + id + "' cannot take the leadership now: " + why);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void aStopPassesOverAMemberThatHasBegunToRestoreSinceItsLatestAnswer(String busy) {
        cluster.priority(busy, 1);
        begin();
        letRestore(busy);

        assertOnlyOneElectionLeadsTo(
                other(busy), () -> Told.of(cluster.node("n1").stop()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void aStopPassesOverAMemberWhoseStateHasFallenBehindAMomentAgo(String busy) {
        cluster.priority(busy, 1);
        begin();
        letFallBehind(busy, Duration.ofMillis(650)); // At rest, a heartbeat and its answer may each wait three ticks.

        assertOnlyOneElectionLeadsTo(
                other(busy), () -> Told.of(cluster.node("n1").stop()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void aLeaderWithAFullDiskPassesOverAMemberThatRestores(String busy) {
        begin();
        letRestore(busy);
        cluster.pass(SECOND);

        assertOnlyOneElectionLeadsTo(other(busy), () -> {
            cluster.log("n1").fill(true);
            cluster.pass(Duration.ofMillis(300));
        });
    }

    @Test
    void aLeaderWhoseStateMachineHaltsKeepsItsTurnUntilAVoterHasCaughtUp() {
        begin();
        cluster.slowness().appliesAfter("n3", RESTORE);
        letFallBehind("n2", SECOND.multipliedBy(3));
        long term = cluster.node("n1").status().leadership().term();

        Told.of(cluster.node("n1").propose("poison for n1"));
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(cluster.node("n1").status().leadership().term()).isEqualTo(term);

        cluster.slowness().appliesAfter("n3", Duration.ZERO);
        cluster.pass(RESTORE);
        assertThat(cluster.node("n3").status().leadership().leading()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void afterACrashAMemberThatRestoresLetsItsTurnPass(String busy) {
        begin();
        letRestore(busy);
        cluster.pass(SECOND);

        assertOnlyOneElectionLeadsTo(other(busy), () -> {
            cluster.kill("n1");
            others(cluster, "n1").forEach(id -> cluster.network.tellGone(id, "n1"));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWinnerWhoseStateIsFarBehindMakesWay(boolean restores) {
        begin();
        if (restores) {
            letRestore("n2");
        } else {
            letFallBehind("n2", SECOND);
        }
        cluster.network.lose(message -> message.getType() == MessageType.MSG_PRE_VOTE
                && message.getFrom().equals("n3"));
        long term = cluster.node("n1").status().leadership().term();
        cluster.kill("n1");
        cluster.pass(SECOND.multipliedBy(5));

        assertThat(cluster.node("n3").status().leadership().leading()).isTrue();
        assertThat(cluster.node("n3").status().leadership().term()).isEqualTo(term + 2);
    }

    @Test
    void ifAllOthersRestoreAStopStillHandsOver() {
        begin();
        letRestore("n2");
        cluster.kill("n3");
        cluster.pass(SECOND.multipliedBy(2));
        long term = cluster.node("n1").status().leadership().term();

        Told.of(cluster.node("n1").stop()).after(cluster);

        assertThat(cluster.node("n2").status().leadership().term()).isEqualTo(term + 1);
    }

    @Test
    void aTransferToAMemberThatRestoresIsRefusedAndAllMembersShowWhy() {
        begin();
        letRestore("n2");

        assertRefused("n2", "it restores a snapshot");
        cluster.pass(SECOND);
        for (String id : List.of("n1", "n2", "n3")) {
            assertThat(obstacle(id, "n2")).isEqualTo("it restores a snapshot");
            assertThat(obstacle(id, "n3")).isNull();
        }
    }

    @Test
    void aTransferToAMemberThatIsBehindIsRefused() {
        begin();
        letFallBehind("n2", SECOND.multipliedBy(3));

        assertRefused("n2", "its state is far behind the leader's");
        assertThat(obstacle("n1", "n2")).isEqualTo("its state is far behind the leader's");
    }

    @Test
    void aTransferToAMemberThatCouldNotLeadIsRefused() {
        begin();
        cluster.log("n2").fill(true);
        cluster.pass(SECOND);
        assertRefused("n2", "its disk is full");

        cluster.log("n2").fill(false);
        Told.of(cluster.node("n1").propose("poison for n2"));
        cluster.pass(SECOND.multipliedBy(2));
        assertRefused("n2", "its state machine has halted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"silent", "gone", "unreachable"})
    void aTransferToADeadMemberIsRefusedAtOnce(String known) {
        begin();
        if (known.equals("unreachable")) {
            cluster.network.isolate("n2");
        } else {
            cluster.kill("n2");
        }
        if (known.equals("gone")) {
            cluster.network.tellGone("n1", "n2");
        }
        cluster.pass(known.equals("silent") ? Duration.ofMillis(1_100) : Duration.ofMillis(10));

        Told<Leadership> told = Told.of(cluster.node("n1").transferLeadership("n2"));
        cluster.pass(Duration.ofMillis(1));

        assertThat(told.error()).isInstanceOf(RaftException.Rejected.class);
        assertRefused("n2", "it does not answer");
    }

    @Test
    void aMemberCanTakeOverAtTheMomentAtWhichItIsReady() {
        begin();
        letRestore("n2");

        Told<Leadership> told =
                Told.of(cluster.node("n2").ready().then(cluster.node("n2").transferLeadership("n2")));
        cluster.pass(RESTORE.plus(SECOND));

        assertThat(told.value().leading()).isTrue();
    }

    @Test
    void aNewcomerGetsItsVoteOnceItHasRestored() {
        begin();
        compact();
        cluster.slowness().restoresIn("n4", RESTORE);
        cluster.join("n4", "host1:7000");

        cluster.pass(RESTORE.minusSeconds(1));
        assertThat(cluster.node("n1").membership().members()).hasSize(4).anyMatch(Member::learner);
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(cluster.node(leaderOf(cluster, "n1")).membership().members()).noneMatch(Member::learner);
    }
}
