package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobEvent.Kind;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.OwnerSession;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A firing is claimed only where and when it can run. */
class JobTurnTest extends JobCases {

    @Test
    void aFiringIsOnlyDueUntilTheThreadIsFree() {
        startBusy(EACH_MINUTE);
        assertThat(status().openRun()).isNull();
        assertThat(status().nextFiring()).isEqualTo(at(0));
        passUntil(30);

        assertThat(calls).containsExactly("a@20");
        assertThat(times()).containsExactly(at(0));
    }

    @Test
    void aStopLeavesAFiringThatWaitsToTheNextOwner() {
        JobInstance first = startBusy(EACH_MINUTE);
        start("b", EACH_MINUTE);
        stop(first);
        passUntil(30);

        assertThat(calls).containsExactly("b@5");
        assertThat(status().counts()).isEqualTo(new JobStatus.Counts(1, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void aStopDuringAnElectionEndsEvenALongSession() {
        JobWorld slow = new JobWorld(new SplittableRandom(1), CoordinationState::apply, at(0), Duration.ofMinutes(10));
        slow.group().calmDown();
        Stream.of("b", "c").forEach(id -> slow.start(id, Duration.ZERO));
        JobInstance first = schedule(slow.start("a", Duration.ZERO), EACH_MINUTE);
        slow.pass(seconds(30));
        slow.group().loseLeader();
        slow.stop(first, () -> {});
        slow.pass(seconds(5));

        assertThat(slow.group().newest().sessions().values())
                .extracting(OwnerSession::instance)
                .containsOnly("b", "c");
    }

    @Test
    void aPauseSkipsAFiringThatWaits() {
        startBusy(EACH_MINUTE);
        world.await(admin().pause("job"));
        passUntil(30);
        world.await(admin().resume("job"));
        passUntil(70);

        assertThat(calls).containsExactly("a@60");
        assertThat(events(Kind.SKIPPED)).extracting(JobEvent::scheduledTime).containsExactly(at(0));
    }

    @Test
    void aFiringThatWaitsForTooLongIsMissed() {
        startBusy(EACH_MINUTE.maxLateness(seconds(10)));
        passUntil(70);

        assertThat(calls).containsExactly("a@60");
        assertThat(events(Kind.MISSED)).extracting(JobEvent::scheduledTime).containsExactly(at(0));
    }

    @Test
    void aTurnThatIsRefusedIsTriedASecondLater() {
        AtomicInteger turns = new AtomicInteger();
        start("a", EACH_MINUTE.inTurns(() -> () -> Mono.just(turns.incrementAndGet() > 3)));
        passUntil(10);

        assertThat(calls).containsExactly("a@3");
    }

    @Test
    void aFiringDuringASlowStartIsMadeUp() {
        JobInstance slow = start("a");
        schedule(slow, EACH_MINUTE.readyWhile(slow.delay(seconds(50)).thenReturn(true)));
        passUntil(10);
        assertThat(world.await(admin().leaderships()).items()).isEmpty();
        passUntil(30);

        assertThat(calls).containsExactly("a@20");
    }

    @Test
    void anInstanceThatIsNoLongerReadyEndsItsRunAndGivesTheJobAway() {
        JobInstance first = start("a");
        work = firing -> first.delay(seconds(10));
        schedule(
                first,
                EACH_MINUTE.readyWhile(
                        Mono.just(true).concatWith(first.delay(seconds(35)).thenReturn(false))));
        passUntil(1);
        start("b", EACH_MINUTE);
        passUntil(75);

        assertThat(calls).containsExactly("a@0", "b@60");
        assertThat(status().counts().succeeded()).isEqualTo(2);
    }

    /** Other work keeps the thread until second 20. Returns at second 5. */
    private JobInstance startBusy(Job job) {
        JobInstance instance = start("a");
        instance.thread().queue(instance.delay(seconds(50))).subscribe();
        schedule(instance, job.inTurns(instance.thread()::newTurn));
        passUntil(5);
        return instance;
    }
}
