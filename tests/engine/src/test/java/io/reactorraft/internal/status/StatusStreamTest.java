package io.reactorraft.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.BaseSubscriber;
import reactor.test.StepVerifier;

class StatusStreamTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<RaftStatus> seen = new ArrayList<>();

    private RaftStatus last() {
        return seen.get(seen.size() - 1);
    }

    private Told<Void> follow(RaftNode<?, ?> node) {
        return Told.of(node.statuses().doOnNext(seen::add).then());
    }

    @Test
    void itBeginsWithThePresentAndIsSilentWhileNothingChanges() {
        VirtualCluster cluster = new VirtualCluster(1, 1).started();
        cluster.pass(SECOND.multipliedBy(5));
        follow(cluster.node("n1"));
        cluster.pass(SECOND.multipliedBy(30));

        assertThat(seen).singleElement().matches(status -> status.leadership().leading());
    }

    @Test
    void aBusyNodeShowsItsProgressOnceInAHeartbeat() {
        VirtualCluster cluster = new VirtualCluster(2, 1).started();
        RaftNode<String, Long> node = cluster.node("n1");
        follow(node);
        for (int i = 0; i < 200; i++) {
            Told.of(node.propose("a"));
            cluster.pass(Duration.ofMillis(5));
        }
        assertThat(seen).hasSizeBetween(5, 13);

        cluster.pass(SECOND.multipliedBy(3));
        assertThat(last().appliedIndex()).isEqualTo(node.status().appliedIndex());
    }

    @Test
    void anAlarmComesAndGoesAlsoBeforeTheGroupExists() {
        VirtualCluster cluster = new VirtualCluster(3, 3);
        follow(cluster.start("n1"));
        cluster.pass(SECOND.multipliedBy(40));
        assertThat(last().alarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.NOT_FOUNDED);

        cluster.start("n2");
        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(15));
        assertThat(last().alarms()).isEmpty();
        assertThat(last().leadership().leaderId()).isEqualTo(cluster.leader());
    }

    @Test
    void aSlowSubscriberGetsTheStatusOfTheMomentAtWhichItAsks() {
        VirtualCluster cluster = new VirtualCluster(4, 1).started();
        RaftNode<String, Long> node = cluster.node("n1");
        BaseSubscriber<RaftStatus> slow = new BaseSubscriber<>() {
            @Override
            protected void hookOnSubscribe(org.reactivestreams.Subscription subscription) {}
        };
        node.statuses().doOnNext(seen::add).subscribe(slow);
        Told.of(node.propose("a"));
        cluster.pass(SECOND.multipliedBy(3));
        assertThat(seen).isEmpty();

        slow.request(1);
        cluster.pass(SECOND);
        assertThat(seen)
                .extracting(RaftStatus::appliedIndex)
                .containsExactly(node.status().appliedIndex());
    }

    @Test
    void itEndsWithTheLastStatusAlsoForALateSubscriber() {
        VirtualCluster cluster = new VirtualCluster(5, 1).started();
        RaftNode<String, Long> node = cluster.node("n1");
        Told<Void> early = follow(node);
        Told.of(node.stop());
        cluster.pass(SECOND.multipliedBy(10));

        assertThat(early.done()).isTrue();
        assertThat(early.failed()).isFalse();
        assertThat(last().leadership().leaderId()).isNull();
        StepVerifier.create(node.statuses()).expectNextCount(1).expectComplete().verify(SECOND.multipliedBy(30));
    }

    @Test
    void aNodeThatManagesItsMembershipHasOneStreamFromBeforeItsStartToItsEnd() {
        RaftNode<Void, Void> node = RaftNode.standalone().build();

        StepVerifier.create(node.statuses()
                        .map(status -> status.leadership().leading())
                        .distinctUntilChanged())
                .expectNext(false)
                .then(() -> node.start().subscribe())
                .expectNext(true)
                .then(() -> node.stop().subscribe())
                .expectNext(false)
                .expectComplete()
                .verify(SECOND.multipliedBy(60));
    }
}
