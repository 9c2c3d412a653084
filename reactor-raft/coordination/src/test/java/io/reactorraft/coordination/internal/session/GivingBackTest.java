package io.reactorraft.coordination.internal.session;

import static io.reactorraft.coordination.internal.session.WaitsTest.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.VirtualGroup;
import io.reactorraft.coordination.internal.state.Commands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A name is given back once its work has ended, never before, and whatever is in the way. */
class GivingBackTest {
    private static final Duration MOMENT = Duration.ofMillis(200);

    private final VirtualGroup group = new VirtualGroup();

    @Test
    void aReleaseIsRepeatedThroughAnOutage() {
        Sinks.One<String> work = Sinks.one();
        CompletableFuture<String> sale = hold(group.runningProcess(), work.asMono());
        group.loseMajority();
        work.tryEmitValue("sold");
        group.pass(Duration.ofSeconds(4));
        assertThat(sale).isCompletedWithValue("sold");
        assertThat(group.requests()).isEqualTo(1);

        group.mend();
        group.pass(Duration.ofSeconds(3));

        assertThat(group.requests()).isZero();
    }

    @Test
    void aStopRepeatsTheEndOfTheSessionWhileEarlierTriesHang() {
        CompletableFuture<Object> held = hold(group.runningProcess(), Mono.never());
        group.loseMajority();
        CompletableFuture<Void> stop = group.lastWork().toFuture();
        group.pass(Duration.ofMillis(500));
        assertThat(stop).isNotDone();

        group.mend();
        group.pass(MOMENT);

        assertThat(stop).isCompleted();
        assertThat(held).isCompletedExceptionally();
        assertThat(group.newest().sessions()).isEmpty();
        assertThat(group.requests()).isZero();
    }

    @Test
    void aStopEndsASessionThatIsJustBeingOpened() {
        group.process();
        group.becomeReady();
        group.pass(Duration.ofMillis(1));

        CompletableFuture<Void> stop = group.lastWork().toFuture();
        group.pass(MOMENT);

        assertThat(stop).isCompleted();
        assertThat(group.entries()).as("opened and ended").isEqualTo(2);
        assertThat(group.newest().sessions()).isEmpty();
    }

    @Test
    void aStopTellsWorkThatHasBegunFromWorkThatHasNot() {
        Coordination raft = group.runningProcess();
        CompletableFuture<Object> begun = hold(raft, Mono.never());
        CompletableFuture<Object> waiting = hold(raft, Mono.never());

        group.lastWork().subscribe();
        group.pass(MOMENT);

        assertThat(failure(begun))
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("the node stops");
        assertThat(failure(waiting)).isInstanceOf(RaftException.Stopped.class);
    }

    @Test
    void aStepOfTheWorkThatIsToldStoppedDoesNotSpeakForTheWhole() {
        RaftException step = new RaftException.Stopped("n1 was stopped", null);

        CompletableFuture<Object> sale = hold(group.runningProcess(), Mono.error(step));

        assertThat(failure(sale))
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasCause(step);
    }

    @Test
    void workThatThrowsAFatalErrorLetsGo() {
        CompletableFuture<Object> sale = hold(group.runningProcess(), Mono.defer(() -> {
            throw new NoClassDefFoundError("Driver");
        }));

        assertThat(failure(sale)).isInstanceOf(NoClassDefFoundError.class);
        assertThat(group.requests()).isZero();
    }

    @Test
    void aStopKeepsALockUntilItsCancelHasReturned() {
        CompletableFuture<Object> held = hold(group.runningProcess(), Mono.never());
        group.slowCancels(true);
        CompletableFuture<Void> stop = group.lastWork().toFuture();
        group.pass(MOMENT);
        assertThat(group.requests()).isEqualTo(1);
        assertThat(held).isNotDone();

        group.slowCancels(false);
        group.pass(MOMENT);

        assertThat(group.requests()).isZero();
        assertThat(stop).isCompleted();
    }

    @Test
    void aLostSessionIsEndedOnlyWhenItsWorkHasEnded() {
        CompletableFuture<Object> held = hold(group.runningProcess(), Mono.never());
        group.slowCancels(true);
        group.loseMajority();
        group.pass(Duration.ofSeconds(13));
        group.mend();
        group.pass(Duration.ofSeconds(3));
        assertThat(group.newest().sessions()).as("the lost one and the next").hasSize(2);
        assertThat(group.requests()).isEqualTo(1);

        group.slowCancels(false);
        group.pass(MOMENT);

        assertThat(failure(held)).hasMessageContaining("out of touch");
        assertThat(group.newest().sessions()).hasSize(1);
        assertThat(group.requests()).isZero();
    }

    @Test
    void aLostLeadershipIsShownOnlyWhenItsCancelHasReturned() {
        Election feed = group.runningProcess().leadership("feed");
        List<String> happened = new ArrayList<>();
        feed.whileLeader(grant -> Mono.never().doOnCancel(() -> happened.add("cancelled")))
                .subscribe();
        group.pass(MOMENT);
        feed.leader().subscribe(leader -> happened.add(leader.orElse("nobody")));
        group.pass(MOMENT);

        group.slowCancels(true);
        group.commit(Commands.end(group.newest().sessions().keySet().iterator().next()));
        group.pass(MOMENT);
        assertThat(happened).containsExactly("one");
        assertThat(feed.grant()).isEqualTo(Optional.empty());

        group.slowCancels(false);
        group.pass(MOMENT);
        assertThat(happened).containsExactly("one", "cancelled", "nobody", "one");
    }

    private <T> CompletableFuture<T> hold(Coordination raft, Mono<T> work) {
        CompletableFuture<T> held =
                raft.lock("stock").holdUntilCancelled(_ -> work).toFuture();
        group.pass(MOMENT);
        return held;
    }
}
