package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.testkit.internal.cluster.WrappedNode;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** What the test of an application can rely on. */
class TestRaftTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final TestRaft raft = new TestRaft();
    private final Counter counter = new Counter();

    @AfterEach
    void close() {
        raft.close();
    }

    @Test
    void theNodeLeadsOnceItHasStarted() {
        RaftNode<Long, Long> node = raft.start(counter);
        assertThat(node.id()).isEqualTo("n1");
        assertThat(node.status().leadership().leading()).isTrue();
        assertThat(node.propose(5L).map(Applied::result).block(SOON)).isEqualTo(5);
        assertThat(node.read(counter::value).block(SOON)).isEqualTo(5);
    }

    @Test
    void workOfTheLeaderHasBegunOrEndedWhenAChangeReturns() {
        RaftNode<Long, Long> node = raft.start(counter);
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        node.whileLeader(leadership ->
                        Flux.never().doOnSubscribe(begun -> seen.add("begins")).doOnCancel(() -> seen.add("ends")))
                .subscribe();
        node.leadership()
                .map(each -> String.valueOf(each.leaderId()))
                .subscribe(seen::add, error -> {}, () -> seen.add("completes"));
        raft.gainLeadership(); // it leads already
        assertThat(seen).containsExactly("begins", "n1");
        seen.clear();
        raft.moveLeadershipTo("n2");
        assertThat(seen).startsWith("ends").endsWith("n2");
        seen.clear();
        raft.gainLeadership();
        assertThat(seen).endsWith("begins", "n1");
        seen.clear();
        raft.close();
        assertThat(seen).startsWith("ends").endsWith("completes");
    }

    @Test
    void aFollowerHasItsProposalsAppliedByTheLeader() {
        RaftNode<Long, Long> node = raft.start(counter);
        assertThat(raft.moveLeadershipTo("n3").leaderId()).isEqualTo("n3");
        assertThat(node.propose(5L).map(Applied::result).block(SOON)).isEqualTo(5);
        assertThatExceptionOfType(RaftException.Rejected.class)
                .isThrownBy(() -> node.propose(-1L).block(SOON));
        assertThat(node.read(counter::value).block(SOON)).isEqualTo(5);
        assertThatExceptionOfType(RaftException.NotLeader.class)
                .isThrownBy(() -> node.leaderOnly(leadership -> Mono.just(1)).block(SOON))
                .satisfies(refused -> assertThat(refused.leader()).isNotNull());
    }

    @Test
    void whileNobodyLeadsRequestsFailAtOnce() {
        RaftNode<Long, Long> node = raft.start(counter);
        raft.moveLeadershipTo("n2");
        assertThat(raft.loseLeadership().leaderId()).isNull();
        List<Mono<?>> requests = List.of(
                node.propose(1L),
                node.proposeAll(Flux.just(1L)).last(),
                node.session(),
                node.read(counter::value),
                node.readIndex(Consistency.LINEARIZABLE),
                node.leaderOnly(leadership -> Mono.just(1)));
        for (Mono<?> request : requests) {
            assertThatExceptionOfType(RaftException.NotLeader.class).isThrownBy(() -> request.block(SOON));
        }
        assertThat(node.read(Consistency.STALE, counter::value).block(SOON)).isZero();
        raft.gainLeadership();
        assertThat(node.propose(1L).map(Applied::result).block(SOON)).isEqualTo(1);
    }

    @Test
    void aFailureOfChoiceComesOnceAndWhereRequestsSignal() {
        RaftNode<Long, Long> node = raft.start(counter);
        raft.failNext(new RaftException.Overloaded("busy", Duration.ofMillis(5)));
        assertThatExceptionOfType(RaftException.Overloaded.class)
                .isThrownBy(() -> node.propose(1L)
                        .doOnError(error ->
                                assertThat(Thread.currentThread().getName()).startsWith("raft-signal-"))
                        .block(SOON));
        assertThat(node.propose(1L).map(Applied::result).block(SOON)).isEqualTo(1);
    }

    @Test
    void aLostAnswerIsThatOfAnAppliedCommand() {
        RaftNode<Long, Long> node = raft.start(counter);
        raft.loseNextAnswer();
        assertThat(node.read(counter::value).block(SOON)).isZero();
        assertThatExceptionOfType(RaftException.OutcomeUnknown.class)
                .isThrownBy(() -> node.propose(3L).block(SOON));
        assertThat(node.read(counter::value).block(SOON)).isEqualTo(3);
    }

    @Test
    void afterAResetTheNodeLeadsAndNoFailureIsLeft() {
        RaftNode<Long, Long> node = raft.start(counter);
        node.propose(4L).block(SOON);
        raft.loseLeadership();
        raft.failNext(new RaftException.NotLeader("ordered", null));
        raft.loseNextAnswer();
        assertThat(raft.reset().leading()).isTrue();
        assertThat(node.propose(1L).map(Applied::result).block(SOON)).isEqualTo(5);
    }

    @Test
    void noCommandIsLostHoweverOftenLeadershipMoves() {
        RaftNode<Long, Long> node = raft.start(counter);
        Random random = new Random(7);
        for (long round = 1; round <= 60; round++) {
            int next = random.nextInt(4);
            if (next == 0) {
                raft.loseLeadership();
            }
            raft.moveLeadershipTo("n" + Math.max(1, next));
            assertThat(node.propose(1L).map(Applied::result).block(SOON)).isEqualTo(round);
        }
    }

    @Test
    void aNodeWithoutStateTakesPartInLeadershipAlone() {
        RaftNode<Void, Void> node = raft.node();
        node.start().block(SOON);
        assertThat(node.status().leadership().leading()).isTrue();
        raft.moveLeadershipTo("n2");
        assertThat(node.status().leadership().leaderId()).isEqualTo("n2");
    }

    @Test
    void misuseIsNamed() {
        assertThatExceptionOfType(IllegalStateException.class)
                .isThrownBy(raft::gainLeadership)
                .withMessageContaining("no node yet");
        raft.start(counter);
        assertThatExceptionOfType(IllegalStateException.class)
                .isThrownBy(raft::node)
                .withMessageContaining("another TestRaft");
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> raft.moveLeadershipTo("n4"))
                .withMessageContaining("[n1, n2, n3]");
    }

    /** A default method of the interface would otherwise answer for the node. */
    @Test
    void everyMethodReachesTheNode() throws NoSuchMethodException {
        Method read = RaftNode.class.getMethod("read", java.util.function.Supplier.class); // calls the other read
        for (Method method : Stream.of(RaftNode.class.getMethods())
                .filter(each -> each.isDefault() && !each.equals(read))
                .toList()) {
            assertThat(ApplicationNode.class
                            .getMethod(method.getName(), method.getParameterTypes())
                            .getDeclaringClass())
                    .as(method.toString())
                    .isIn(ApplicationNode.class, WrappedNode.class);
        }
    }

    /** As in production, where the log would be applied on top of it. */
    @Test
    void aStateMachineThatHasServedIsRefused() {
        Counter counter = new Counter();
        try (TestRaft first = new TestRaft()) {
            StepVerifier.create(first.start(counter).propose(1L))
                    .expectNextCount(1)
                    .expectComplete()
                    .verify(Duration.ofMinutes(1));
        }
        try (TestRaft next = new TestRaft()) {
            assertThatThrownBy(() -> next.start(counter)).hasMessageContaining("pass a new Counter");
        }
    }
}
