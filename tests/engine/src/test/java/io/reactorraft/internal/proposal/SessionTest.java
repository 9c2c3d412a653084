package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.Session;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.replicated.SessionTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Exactly once, on whole nodes over virtual time. */
class SessionTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aCommandWhoseAnswerIsLostIsRetriedAndAppliedOnce(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        cluster.pass(SECOND);
        String follower = cluster.follower();
        Session<String, Long> session =
                Told.of(cluster.node(follower).session()).after(cluster).value();
        Mono<Applied<Long>> once = session.propose("once");
        Told<Applied<Long>> lost = Told.of(once);
        cluster.pass(Duration.ofMillis(seed)); // somewhere between the request and its answer
        cluster.network.isolate(follower);
        cluster.pass(SECOND);
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(3));
        Told<Applied<Long>> again = Told.of(once);
        cluster.pass(SECOND);
        assertThat(again.value().result()).isEqualTo(1);
        assertThat(lost.done()).isTrue();
        assertThat(cluster.applied(cluster.leader())).containsExactly("once");
        cluster.pass(SECOND);
        assertThat(cluster.applied(follower)).containsExactly("once");
    }

    @Test
    void aRetryWithoutASessionAppliesTheCommandTwice() {
        VirtualCluster cluster = new VirtualCluster(3, 3).started();
        cluster.pass(SECOND);
        String follower = cluster.follower();
        Mono<Applied<Long>> unsafe = cluster.node(follower).propose("twice");
        Told<Applied<Long>> lost = Told.of(unsafe);
        cluster.pass(Duration.ofMillis(3));
        cluster.network.isolate(follower);
        cluster.pass(SECOND);
        assertThat(lost.error()).isInstanceOf(RaftException.OutcomeUnknown.class);
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(3));
        Told.of(unsafe);
        cluster.pass(SECOND);
        assertThat(cluster.applied(cluster.leader())).containsExactly("twice", "twice");
    }

    @Test
    void retryAcrossALossOfLeadershipIsSafe() {
        VirtualCluster cluster = new VirtualCluster(31, 3).started();
        String old = cluster.leader();
        Session<String, Long> session =
                Told.of(cluster.node(old).session()).after(cluster).value();
        List<Told<Applied<Long>>> told = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            told.add(Told.of(session.propose("c" + i)
                    .retryWhen(Retry.fixedDelay(100, Duration.ofMillis(100)).scheduler(cluster.time))));
            cluster.pass(Duration.ofMillis(3));
            if (i == 10) {
                cluster.network.isolate(old);
            }
        }
        cluster.pass(Duration.ofSeconds(4));
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(20));
        assertThat(told).allSatisfy(each -> assertThat(each.value()).isNotNull());
        assertThat(cluster.applied(cluster.leader())).hasSize(20).doesNotHaveDuplicates();
    }

    @Test
    void everyReturnedMonoIsOneEntryAndWhoSubscribesAgainHearsTheSame() {
        VirtualCluster cluster = new VirtualCluster(32, 1).started();
        Session<String, Long> session =
                Told.of(cluster.node("n1").session()).after(cluster).value();
        Mono<Applied<Long>> first = session.propose("a");
        Mono<Applied<Long>> second = session.propose("a");
        Told<Applied<Long>> one = Told.of(first);
        Told<Applied<Long>> oneAtTheSameTime = Told.of(first);
        Told<Applied<Long>> two = Told.of(second);
        cluster.pass(SECOND);
        Told<Applied<Long>> oneLater = Told.of(first).after(cluster);
        assertThat(oneAtTheSameTime.value()).isEqualTo(one.value());
        assertThat(oneLater.value()).isEqualTo(one.value());
        assertThat(two.value().result()).isEqualTo(2);
        assertThat(cluster.applied("n1")).containsExactly("a", "a");
    }

    /** The second try comes behind a command whose caller had heard of the first, so the group has forgotten its outcome. */
    @Test
    void twoConcurrentTriesOfOneCommandGetTheSameResult() {
        VirtualCluster cluster = new VirtualCluster(41, 3).started();
        cluster.pass(Duration.ofMillis(1_005 - cluster.time.now(TimeUnit.MILLISECONDS) % 100)); // right behind a tick
        String leader = cluster.member(cluster.leader()).address();
        Session<String, Long> session = Told.of(cluster.node(cluster.follower()).session())
                .after(cluster)
                .value();
        Mono<Applied<Long>> twice = session.propose("once");
        Told<Applied<Long>> one = Told.of(twice);
        cluster.pass(Duration.ofMillis(2));
        cluster.network.hide(leader);
        Told<Applied<Long>> other = Told.of(twice);
        cluster.pass(Duration.ofMillis(20));
        cluster.network.show(leader);
        assertThat(one.value().result()).isEqualTo(1);
        assertThat(other.done()).as("it waits for the next tick").isFalse();
        Told<Applied<Long>> later = Told.of(session.propose("later"));
        cluster.pass(Duration.ofMillis(20));
        assertThat(later.value().result()).isEqualTo(2);
        assertThat(other.done()).isFalse();
        cluster.pass(SECOND);
        assertThat(other.value()).isEqualTo(one.value());
    }

    @Test
    void aRejectionIsAnOutcomeToo() {
        VirtualCluster cluster = new VirtualCluster(33, 1).started();
        Session<String, Long> session =
                Told.of(cluster.node("n1").session()).after(cluster).value();
        Mono<Applied<Long>> no = session.propose("no");
        assertThat(Told.of(no).after(cluster).error()).isInstanceOf(RaftException.Rejected.class);
        assertThat(Told.of(no).after(cluster).error()).hasMessage("the machine says no");
    }

    @Test
    void whatExpiredIsRejectedAndWhereAnEarlierTryMayHaveBeenAppliedUnknown() {
        VirtualCluster cluster = new VirtualCluster(34, 3)
                .config(RaftConfig.defaults().withSessionTimeout(Duration.ofSeconds(30)))
                .started();
        cluster.pass(SECOND); // the leader has the group agree on its settings
        String follower = cluster.follower();
        Session<String, Long> session =
                Told.of(cluster.node(follower).session()).after(cluster).value();
        Mono<Applied<Long>> uncertain = uncertain(cluster, follower, session);
        cluster.pass(Duration.ofSeconds(40)); // nobody uses the session
        assertThat(Told.of(session.propose("late")).after(cluster).error())
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("open another one");
        assertThat(Told.of(uncertain).after(cluster).error()).isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(cluster.applied(cluster.leader())).containsExactly("uncertain");
    }

    /** A command that is applied, while its follower hears no answer. */
    private static Mono<Applied<Long>> uncertain(
            VirtualCluster cluster, String follower, Session<String, Long> session) {
        Mono<Applied<Long>> uncertain = session.propose("uncertain");
        Told.of(uncertain);
        cluster.pass(Duration.ofMillis(3));
        cluster.network.isolate(follower);
        cluster.pass(SECOND);
        cluster.network.heal();
        return uncertain;
    }

    @Test
    void aLeaderThatTakesNoSuchCommandCannotTellWhatBecameOfAnEarlierTry() {
        VirtualCluster cluster = new VirtualCluster(42, 3).started();
        cluster.pass(SECOND);
        String follower = cluster.follower();
        Session<String, Long> session =
                Told.of(cluster.node(follower).session()).after(cluster).value();
        Mono<Applied<Long>> uncertain = uncertain(cluster, follower, session);
        cluster.config(RaftConfig.defaults().withMaxProposalBytes(4));
        for (String other : List.of("n1", "n2", "n3")) {
            if (!other.equals(follower)) {
                cluster.kill(other);
                cluster.start(other);
                cluster.pass(Duration.ofSeconds(3));
            }
        }
        if (cluster.leader().equals(follower)) {
            String other = follower.equals("n1") ? "n2" : "n1";
            Told.of(cluster.node(follower).transferLeadership(other)).after(cluster);
        }
        assertThat(Told.of(uncertain).after(cluster).error())
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("maxProposalBytes=4");
        Told.of(cluster.node(cluster.leader()).transferLeadership(follower)).after(cluster);
        assertThat(Told.of(uncertain).after(cluster).value().result()).isEqualTo(1);
    }

    @Test
    void overTheLimitNoSessionOpens() {
        VirtualCluster cluster = new VirtualCluster(35, 1)
                .config(RaftConfig.defaults().withMaxSessions(2))
                .started();
        cluster.pass(SECOND);
        Session<String, Long> first =
                Told.of(cluster.node("n1").session()).after(cluster).value();
        Told.of(cluster.node("n1").session()).after(cluster).value();
        assertThat(Told.of(cluster.node("n1").session()).after(cluster).error())
                .as("another one may end soon")
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("maxSessions=2");
        assertThat(Told.of(first.close()).after(cluster).failed()).isFalse();
        assertThat(Told.of(cluster.node("n1").session()).after(cluster).value()).isNotNull();
    }

    /** Whether it leaves before the entry is appended, on its way to the leader, or before the answer is back. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 8, 10})
    void aCallerThatCancelsWhileItsSessionOpensLeavesNoSession(int millis) {
        VirtualCluster cluster = new VirtualCluster(43, 3).started();
        cluster.pass(SECOND);
        List<Session<String, Long>> opened = new ArrayList<>();
        for (String id : List.of(cluster.leader(), cluster.follower())) {
            Disposable caller = cluster.node(id).session().subscribe(opened::add);
            cluster.pass(Duration.ofMillis(millis));
            caller.dispose();
            cluster.pass(Duration.ofSeconds(3));
        }
        assertThat(cluster.openSessions(cluster.leader())).isEqualTo(opened.size());
        assertThat(opened.size()).isEqualTo(millis >= 10 ? 2 : opened.size()).isLessThan(millis == 0 ? 1 : 3);
    }

    @Test
    void aSessionThatOpensAfterItsTimeIsClosedAgain() {
        RaftConfig config = VirtualCluster.CONFIG.withRequestTimeout(Duration.ofMillis(200));
        VirtualCluster cluster = new VirtualCluster(44, 1).config(config).started();
        cluster.pass(SECOND);
        cluster.log("n1").syncTime(Duration.ofMillis(500));
        Told<Session<String, Long>> late = Told.of(cluster.node("n1").session());
        cluster.pass(Duration.ofMillis(400));
        assertThat(late.error()).isInstanceOf(RaftException.OutcomeUnknown.class);
        cluster.log("n1").syncTime(Duration.ofMillis(1));
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.openSessions("n1")).isZero();
    }

    @Test
    void aClosedSessionTakesNothingMoreAndClosingAgainIsNoError() {
        VirtualCluster cluster = new VirtualCluster(36, 1).started();
        Session<String, Long> session =
                Told.of(cluster.node("n1").session()).after(cluster).value();
        Told<Void> closed = Told.of(session.close()).after(cluster);
        assertThat(closed.done()).isTrue();
        assertThat(closed.failed()).isFalse();
        assertThat(Told.of(session.close()).after(cluster).failed()).isFalse();
        assertThat(Told.of(session.propose("late")).after(cluster).error()).isInstanceOf(RaftException.Rejected.class);
        assertThat(cluster.applied("n1")).isEmpty();
    }

    /** Else the outcome of a command would be lost behind that of closing. */
    @Test
    void closingIsNoErrorIfTheGroupCannotBeTold() {
        VirtualCluster cluster = new VirtualCluster(38, 1).started();
        Session<String, Long> session =
                Told.of(cluster.node("n1").session()).after(cluster).value();
        Told.of(cluster.node("n1").stop()).after(cluster);
        assertThat(Told.of(session.propose("late")).after(cluster).failed()).isTrue();
        Told<Void> closed = Told.of(session.close()).after(cluster);
        assertThat(closed.done()).isTrue();
        assertThat(closed.failed()).isFalse();
    }

    @Test
    void usedAsAResourceItEndsWithItsStream() {
        VirtualCluster cluster = new VirtualCluster(37, 1).started();
        Told<List<Applied<Long>>> told = Told.of(Flux.usingWhen(
                        cluster.node("n1").session(),
                        session -> Flux.just("a", "b", "c").concatMap(session::propose),
                        Session::close)
                .collectList());
        cluster.pass(SECOND);
        assertThat(told.value()).extracting(Applied::result).containsExactly(1L, 2L, 3L);
    }

    @Test
    void moreThanTheGroupRemembersMayNotBeInQuestionAtATime() {
        VirtualCluster cluster = new VirtualCluster(38, 3).started();
        String leader = cluster.leader();
        Session<String, Long> session =
                Told.of(cluster.node(leader).session()).after(cluster).value();
        cluster.network.isolate(leader);
        List<Told<Applied<Long>>> told = new ArrayList<>();
        for (int i = 0; i <= SessionTable.MAX_OUTCOMES; i++) {
            told.add(Told.of(session.propose("c" + i)));
        }
        cluster.pass(Duration.ofMillis(50));
        assertThat(told.get(SessionTable.MAX_OUTCOMES).error()).isInstanceOf(RaftException.Overloaded.class);
        assertThat(told.get(SessionTable.MAX_OUTCOMES - 1).done()).isFalse();
    }

    @Test
    void aCommandThatWaitsForItsRetryIsNotForgotten() {
        RaftConfig config = VirtualCluster.CONFIG.withRequestTimeout(Duration.ofMillis(200));
        VirtualCluster cluster = new VirtualCluster(41, 3).config(config).started();
        String leader = cluster.leader();
        Session<String, Long> session =
                Told.of(cluster.node(leader).session()).after(cluster).value();
        cluster.network.isolate(leader);
        Mono<Applied<Long>> first = session.propose("first");
        Told<Applied<Long>> lost = Told.of(first);
        cluster.pass(Duration.ofMillis(500));
        assertThat(lost.error()).isInstanceOf(RaftException.OutcomeUnknown.class);
        cluster.network.heal();
        List<Told<Applied<Long>>> others = new ArrayList<>();
        for (int i = 0; i < SessionTable.MAX_OUTCOMES; i++) {
            others.add(Told.of(session.propose("c" + i)));
        }
        Told<Applied<Long>> retry = Told.of(first);
        cluster.pass(SECOND);
        assertThat(retry.value().result()).isEqualTo(1);
        assertThat(others.get(SessionTable.MAX_OUTCOMES - 1).error()).isInstanceOf(RaftException.Overloaded.class);
    }

    @Test
    void whatWasRefusedGetsANewNumber() {
        RaftConfig config = VirtualCluster.CONFIG.withMaxPendingProposals(1);
        VirtualCluster cluster = new VirtualCluster(42, 1).config(config).started();
        Session<String, Long> session =
                Told.of(cluster.node("n1").session()).after(cluster).value();
        Told<Applied<Long>> taken = Told.of(session.propose("taken"));
        Mono<Applied<Long>> refused = session.propose("refused");
        Told<Applied<Long>> first = Told.of(refused);
        cluster.pass(SECOND);
        assertThat(taken.value()).isNotNull();
        assertThat(first.error()).isInstanceOf(RaftException.Overloaded.class);
        for (int i = 0; i < SessionTable.MAX_OUTCOMES; i++) {
            Told.of(session.propose("c" + i)).after(cluster).value();
        }
        assertThat(Told.of(refused).after(cluster).value().result()).isEqualTo(SessionTable.MAX_OUTCOMES + 2);
    }

    @Test
    void whatIsCancelledMakesRoomAndIsNotAppliedTwice() {
        VirtualCluster cluster = new VirtualCluster(39, 1).started();
        Session<String, Long> session =
                Told.of(cluster.node("n1").session()).after(cluster).value();
        Mono<Applied<Long>> left = session.propose("left");
        Disposable subscription = left.subscribe();
        cluster.pass(Duration.ofMillis(1)); // appended, and not yet applied
        subscription.dispose();
        for (int i = 0; i < 2 * SessionTable.MAX_OUTCOMES; i++) {
            assertThat(Told.of(session.propose("c" + i)).after(cluster).value()).isNotNull();
        }
        cluster.pass(SECOND);
        Told<Applied<Long>> again = Told.of(left).after(cluster);
        assertThat(again.done()).isTrue();
        assertThat(cluster.applied("n1").stream().filter("left"::equals)).hasSizeLessThanOrEqualTo(1);
        assertThat(cluster.applied("n1")).hasSizeGreaterThanOrEqualTo(2 * SessionTable.MAX_OUTCOMES);
    }

    @Test
    void aRestartedReplicaKnowsWhatItKnewBefore() {
        VirtualCluster cluster = new VirtualCluster(40, 1).started();
        Session<String, Long> session =
                Told.of(cluster.node("n1").session()).after(cluster).value();
        Mono<Applied<Long>> once = session.propose("once");
        Told.of(once).after(cluster).value();
        Told.of(cluster.node("n1").stop());
        cluster.pass(Duration.ofSeconds(10));
        cluster.start("n1");
        cluster.leader();
        assertThat(cluster.applied("n1")).containsExactly("once");
    }
}
