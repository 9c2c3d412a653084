package io.reactorraft.coordination.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.VirtualGroup;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.proto.Kind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** Every wait for a lock has its answer in time, whatever the group does. */
public class WaitsTest {
    private static final Duration MOMENT = Duration.ofMillis(100);

    private final VirtualGroup group = new VirtualGroup();

    @Test
    void beforeTheFirstLeaderACallerWithoutPatienceIsToldWhy() {
        group.loseMajority();
        CompletableFuture<String> sale = sell(group.process(), Duration.ZERO);

        group.pass(VirtualGroup.TIME_TO_FAIL);

        assertThat(failure(sale)).isInstanceOf(RaftException.NotLeader.class).hasMessage("no leader is known");
    }

    @Test
    void beforeTheFirstLeaderATimeOutSaysWhy() {
        group.loseMajority();
        CompletableFuture<String> sale = sell(group.process(), Duration.ofSeconds(3));

        group.pass(Duration.ofSeconds(3));

        assertThat(failure(sale)).hasMessage("the lock 'stock' was not acquired within PT3S: no leader is known");
    }

    @Test
    void aCallerWithoutPatienceGetsTheLockOfAGroupThatIsJustStarting() {
        CompletableFuture<String> sale = sell(group.process(), Duration.ZERO);
        group.pass(MOMENT);

        group.becomeReady();
        group.pass(MOMENT);

        assertThat(sale).isCompletedWithValue("sold");
    }

    @Test
    void aCallerWithoutPatienceGivesUpOnAMemberThatNeverCatchesUp() {
        group.lag(true);
        CompletableFuture<String> sale = sell(group.process(), Duration.ZERO);

        group.pass(AcquireTimeout.LATEST_ANSWER);

        assertThat(failure(sale)).isInstanceOf(RaftException.Overloaded.class);
    }

    @Test
    void aThreadThatWaitsBeforeTheFirstLeaderIsLogged() {
        group.loseMajority();
        Logger logger = (Logger) LoggerFactory.getLogger(LockOwner.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        LockOwner owner = new LockOwner(
                new ReplicaBackend(group, group.workers(), Limits.DEFAULT_SESSION_TIME),
                group.workers(),
                Limits.DEFAULT_SESSION_TIME,
                1);
        owner.submit(new LockRequest(Kind.LOCK, "stock", AcquireTimeout.UNLIMITED, new Thread(() -> {}, "init")));

        group.pass(LockOwner.SILENT_WAIT.plus(VirtualGroup.TIME_TO_FAIL));

        logger.detachAppender(logged);
        assertThat(logged.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "Thread 'init' waits for the lock 'stock', and one cannot ask the group: no leader is known");
    }

    @Test
    void aSessionThatCannotBeOpenedForLongIsLoggedOnce() {
        group.failWith(new RaftException.NotLeader("n3 has not answered yet", null));
        Logger logger = (Logger) LoggerFactory.getLogger(LockOwner.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        group.process();
        group.becomeReady();

        group.pass(LockOwner.SILENT_WAIT);
        assertThat(logged.list).isEmpty();
        group.pass(Duration.ofMinutes(1));

        logger.detachAppender(logged);
        assertThat(logged.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("one gets no session, and keeps trying: n3 has not answered yet");
    }

    @Test
    void aQuestionWithoutAnAnswerIsNoWorkOfUnknownOutcome() {
        Coordination raft = group.runningProcess();
        group.failWith(new RaftException.OutcomeUnknown("the leader is gone"));
        CompletableFuture<String> sale = sell(raft, Duration.ZERO);

        group.pass(VirtualGroup.TIME_TO_FAIL);

        assertThat(failure(sale))
                .isInstanceOf(RaftException.NotLeader.class)
                .hasMessageContaining("the leader is gone");
    }

    @Test
    void withoutAMajorityATimeOutDoesNotWaitForTheRelease() {
        Coordination raft = group.runningProcess();
        group.loseMajority();
        CompletableFuture<String> brief = sell(raft, Duration.ofMillis(200));
        CompletableFuture<String> longer = sell(raft, Duration.ofSeconds(1));

        group.pass(AcquireTimeout.FIRST_ANSWER);
        assertThat(failure(brief)).isInstanceOf(TimeoutException.class).hasMessageEndingWith("has not answered");
        assertThat(longer).isNotDone();
        group.pass(Duration.ofSeconds(1).minus(AcquireTimeout.FIRST_ANSWER));
        assertThat(failure(longer)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void aPatienceBelowOneCommitGetsAFreeLock() {
        CompletableFuture<String> sale = sell(group.runningProcess(), Duration.ofNanos(1));

        group.pass(MOMENT);

        assertThat(sale).isCompletedWithValue("sold");
    }

    @Test
    void aShortPatienceEndsAsSoonAsTheLockIsKnownToBeHeld() {
        Coordination raft = group.runningProcess();
        group.takeElsewhere("stock");
        CompletableFuture<String> sale = sell(raft, Duration.ofNanos(1));

        group.pass(VirtualGroup.COMMIT);

        assertThat(failure(sale)).isInstanceOf(TimeoutException.class).hasMessageEndingWith("'other' holds it");
        group.pass(MOMENT);
        assertThat(group.requests()).isEqualTo(1);
    }

    @Test
    void aPatienceOfCenturiesIsNoLimit() {
        Coordination raft = group.runningProcess();
        long other = group.takeElsewhere("stock");
        CompletableFuture<String> sale = sell(raft, ChronoUnit.FOREVER.getDuration());
        group.pass(Duration.ofMinutes(1));

        group.commit(Commands.end(other));
        group.pass(MOMENT);

        assertThat(sale).isCompletedWithValue("sold");
    }

    @Test
    void aSnapshotFromBeforeTheSessionTakesNoLockAway() {
        group.takeElsewhere("orders");
        List<ByteBuffer> older = group.snapshot();
        CompletableFuture<Object> held =
                group.runningProcess().lock("stock").hold(Mono.never()).toFuture();
        group.pass(MOMENT);

        group.load(older);
        group.pass(MOMENT);

        assertThat(held).isNotDone();
    }

    @Test
    void aSnapshotFromAfterTheSessionEndsTheWork() {
        CompletableFuture<Object> held =
                group.runningProcess().lock("stock").hold(Mono.never()).toFuture();
        group.pass(MOMENT);
        group.lag(true);
        group.commit(Commands.end(group.newest().sessions().keySet().iterator().next()));

        group.load(group.snapshot());
        group.pass(MOMENT);

        assertThat(failure(held))
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("the group has ended the session");
    }

    private static CompletableFuture<String> sell(Coordination raft, Duration patience) {
        return raft.lock("stock").within(patience).hold(Mono.just("sold")).toFuture();
    }

    /** With what the call has failed by now. */
    public static Throwable failure(CompletableFuture<?> call) {
        assertThat(call).isCompletedExceptionally();
        return call.handle((done, failed) -> failed).join();
    }
}
