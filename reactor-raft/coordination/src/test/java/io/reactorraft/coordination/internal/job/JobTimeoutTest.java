package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent.Kind;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.internal.job.SchedulerThread.Ends;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Runs that take too long. */
class JobTimeoutTest extends JobCases {
    private static final Job LIMITED = EACH_MINUTE.timeout(seconds(10));

    private final JobInstance owner = start("a");

    @ParameterizedTest
    @ValueSource(strings = {"AT_A_CANCEL", "AT_AN_INTERRUPT"})
    void aTimeoutEndsTheRunAsFailedAndTheJobGoesOn(Ends ends) {
        beginWith(LIMITED, Mono.never(), ends);
        passUntil(9);
        assertThat(events(Kind.FAILED)).isEmpty();
        passUntil(11);
        assertThat(Objects.requireNonNull(status().lastRun()).error()).contains("timeout of PT10S");
        passUntil(80);

        assertThat(events(Kind.FAILED)).singleElement().matches(event -> event.error() instanceof TimeoutException);
        assertThat(status().counts()).isEqualTo(new JobStatus.Counts(1, 1, 0, 0, 0, 0, 0));
    }

    @Test
    void aRunThatGoesOnIsReportedAtOnceAndStaysOpenUntilItEnds() {
        beginWith(LIMITED, owner.delay(seconds(70)), Ends.ONLY_BY_ITSELF);
        passUntil(11);
        assertThat(events(Kind.FAILED)).hasSize(1);
        assertThat(status().openRun()).isNotNull();
        passUntil(80);

        assertThat(calls).containsExactly("a@0", "a@70");
        assertThat(status().counts()).isEqualTo(new JobStatus.Counts(1, 1, 0, 0, 0, 0, 0));
    }

    @Test
    void aRunThatHasTimedOutIsTriedAgain() {
        beginWith(LIMITED.retries(1, seconds(5)), Mono.never(), Ends.AT_AN_INTERRUPT);
        passUntil(30);

        assertThat(calls).containsExactly("a@0", "a@15");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunThatNeverEndsHoldsTheJobUpUntilItIsFreed(boolean outlastsItsSession) {
        beginWith(LIMITED, Mono.never(), Ends.ONLY_BY_ITSELF);
        passUntil(5);
        owner.member().cut(outlastsItsSession);
        passUntil(40);
        owner.member().cut(false);
        passUntil(80);
        assertThat(times()).containsExactly(at(0));
        assertThat(world.await(admin().freeLock("job (run)"))).isTrue();
        passUntil(130);

        assertThat(times()).containsExactly(at(0), at(60), at(120));
        assertThat(events(Kind.BROKEN_OFF)).hasSize(1);
    }

    @Test
    void aTimeoutIsMoreThanZero() {
        assertThatThrownBy(() -> EACH_MINUTE.timeout(Duration.ZERO)).hasMessageContaining("more than zero");
    }

    private void beginWith(Job job, Mono<?> firstRun, Ends ends) {
        work = firing -> SchedulerThread.call(firings.size() == 1 ? firstRun : Mono.empty(), ends);
        schedule(owner, job.inTurns(owner.thread()::newTurn));
    }
}
