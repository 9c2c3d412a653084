package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobEvent.Kind;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.Schedule;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A firing that is due while there is no group runs if no group can have run it, or the job allows repeats. Else it is reported. */
class JobGapTest extends JobCases {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFiringThatNoGroupCanHaveRunRunsWithItsOwnTime(boolean keepsState) {
        loseGroupAt(-20, HOURLY, keepsState);
        world.group().beginGap();
        passUntil(60);

        assertThat(times()).containsExactly(at(0));
        assertThat(status().counts()).isEqualTo(new JobStatus.Counts(1, 0, 0, 0, 0, 0, 0));
        assertThat(status().nextFiring()).isEqualTo(at(3_600));
        assertThat(world.events()).extracting(JobEvent::scheduledTime).containsExactly(at(0), at(0));
    }

    /** The clock of the lost group may have been ahead. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFiringAtTheBeginningOfTheGapIsReported(boolean keepsState) {
        loseGroupAt(-5, HOURLY, keepsState);
        world.group().beginGap();

        assertOnlyReported();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobWithRepeatsRunsAFiringThatMayHaveRun(boolean keepsState) {
        loseGroupAt(-5, HOURLY.repeats(1), keepsState);
        world.group().beginGap();
        passUntil(60);

        assertThat(times()).containsExactly(at(0));
        assertThat(events(Kind.UNKNOWN)).isEmpty();
    }

    @Test
    void afterAnOperatorsRestoreEvenAJobWithRepeatsOnlyReports() {
        loseGroupAt(-20, HOURLY.repeats(1), true);

        assertOnlyReported();
    }

    @Test
    void aFiringThatIsTooLateByThenIsReported() {
        loseGroupAt(-20, HOURLY.maxLateness(seconds(25)), true);
        world.group().beginGap();

        assertOnlyReported();
    }

    @Test
    void severalFiringsOfTheGapBecomeOne() {
        loseGroupAt(-28, Job.of("job", JobTest.every(seconds(12))), true);
        world.group().beginGap();
        passUntil(40);

        assertThat(times()).containsExactly(at(24), at(36));
        assertThat(status().counts()).isEqualTo(new JobStatus.Counts(2, 0, 0, 3, 0, 1, 0));
    }

    @Test
    void aFiringOfTheGapKeepsItsTimeInARetry() {
        work = firing -> Mono.error(new IllegalStateException("planned"));
        loseGroupAt(-20, HOURLY.retries(1, seconds(1)), true);
        world.group().beginGap();
        passUntil(60);

        assertThat(times()).containsExactly(at(0), at(0));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRunThatWasOpenIsReportedAndRepeatedIfTheJobAllowsIt(int repeats) {
        work = firing -> firings.size() == 1 ? Mono.never() : Mono.empty();
        loseGroupAt(5, HOURLY.repeats(repeats), true);
        world.group().beginGap();
        passUntil(60);

        assertThat(times()).hasSize(1 + repeats).containsOnly(at(0));
        assertThat(events(Kind.UNKNOWN)).extracting(JobEvent::scheduledTime).containsExactly(at(0));
        assertThat(status().nextFiring()).isEqualTo(at(3_600));
    }

    @Test
    void aFiringOfTheGapKeepsItsTimeWhenItIsBrokenOff() {
        work = firing -> Mono.error(new CancellationException());
        loseGroupAt(-20, HOURLY, true);
        world.group().beginGap();
        passUntil(60);

        assertThat(events(Kind.BROKEN_OFF)).extracting(JobEvent::scheduledTime).containsExactly(at(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunThatEndsEachGroupIsNotRepeatedForEver(boolean hasCalendar) {
        Job job = hasCalendar ? HOURLY : Job.of("job", Schedule.fixedDelay(Duration.ofDays(1), Duration.ZERO));
        work = firing -> Mono.never();
        loseGroupAt(5, job.repeats(1), true);
        world.group().beginGap();
        passUntil(60);
        beginAnew(world.backup());
        start("c", job.repeats(1));
        passUntil(120);

        assertThat(firings).hasSize(2);
        assertThat(events(Kind.UNKNOWN)).hasSize(2);
    }

    @Test
    void anInstanceThatHasWaitedAddsTheFiringsThatALaterInstanceLeftOut() {
        JobInstance early = loseGroupAt(-20, HOURLY, false);
        world.group().beginGap();
        early.member().cut(true);
        passUntil(22);
        start("late", HOURLY);
        passUntil(25);
        assertThat(status().nextFiring()).isEqualTo(at(3_600));
        early.member().cut(false);
        passUntil(60);

        assertThat(times()).containsExactly(at(0));
    }

    @Test
    void aJobThatComesAfterAFiringDoesNotMakeItUp() {
        world.group().beginGap();
        passUntil(1);
        start("a", HOURLY.repeats(1));
        passUntil(60);

        assertThat(world.events()).isEmpty();
    }

    /** Answers an instance that waits from then on for the next group, which comes at second 20. */
    private JobInstance loseGroupAt(long second, Job job, boolean keepsState) {
        start("a", job);
        passUntil(second);
        beginAnew(keepsState ? world.backup() : List.of());
        world.group().electNobodyFor(Duration.between(world.now(), at(20)));
        return start("b", job);
    }

    private void beginAnew(List<ByteBuffer> state) {
        world.killAll();
        world.pass(Duration.ofMillis(100)); // for commands that are under way
        world.group().beginAnewByTheClock(state);
        startMajority();
    }

    private void assertOnlyReported() {
        passUntil(60);
        assertThat(firings).isEmpty();
        assertThat(events(Kind.UNKNOWN)).extracting(JobEvent::scheduledTime).containsExactly(at(0));
        assertThat(status().counts().unknown()).isEqualTo(1);
    }
}
