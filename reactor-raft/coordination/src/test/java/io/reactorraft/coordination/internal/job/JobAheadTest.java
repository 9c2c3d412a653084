package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.Wiring;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs whose next firing is further ahead than their schedule allows. */
class JobAheadTest extends JobCases {
    private static final Duration AHEAD = Duration.ofHours(8);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFixedRateOrDelayGoesOnAfterAClockWasAhead(boolean fromEnd) {
        start(
                "a",
                Job.of(
                        "job",
                        fromEnd
                                ? Schedule.fixedDelay(seconds(1), Duration.ZERO)
                                : Schedule.fixedRate(seconds(1), Duration.ZERO)));
        runAheadForSixSeconds();
        passUntil(26);

        assertThat(times()).hasSizeBetween(15, 20).allMatch(time -> time.isBefore(at(26)));
    }

    @Test
    void underVersionTwoAJobWhoseClockWasAheadWaitsUntilAllMembersAreUpgraded() {
        world.group().allMembersKnow(2);
        start("a", Job.of("job", Schedule.fixedRate(seconds(1), Duration.ZERO)));
        runAheadForSixSeconds();
        passUntil(30);
        assertThat(firings).isEmpty();
        world.group().allMembersKnow(3);
        passUntil(40);

        assertThat(firings).hasSizeGreaterThan(5);
    }

    @Test
    void aCalendarStandsStillAndRepeatsNoFiringThatWasClaimedEarly() {
        start("a", EACH_MINUTE);
        runAheadForSixSeconds();
        passUntil(130);
        assertThat(firings).isEmpty();
        assertThat(standsStill()).isTrue();

        world.killAll();
        passUntil(AHEAD.toSeconds() - 100);
        startMajority();
        start("b", EACH_MINUTE);
        passUntil(AHEAD.toSeconds() + 10);
        assertThat(times()).containsExactly(at(0).plus(AHEAD));
        assertThat(standsStill()).isFalse();
    }

    @Test
    void aCalendarThatWasMadeWhileTheClockWasAheadFiresInTime() {
        world.group().runAhead(AHEAD);
        start("a", EACH_MINUTE);
        passUntil(-20);
        world.group().setTimeBack();
        passUntil(70);

        assertThat(calls).containsExactly("a@0", "a@60");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobThatWasResumedWhileTheClockWasAheadSkipsNothingAfterwards(boolean hasCalendar) {
        Job job = Job.of(
                "job", hasCalendar ? JobTest.every(seconds(20)) : Schedule.fixedRate(seconds(20), Duration.ZERO));
        JobInstance first = start("a", job);
        passUntil(-25);
        stop(first);
        world.group().runAhead(AHEAD);
        world.await(admin().pause("job").then(admin().resume("job")));
        world.group().setTimeBack();
        start("b", job);
        passUntil(45);

        assertThat(calls).hasSize(4);
    }

    @Test
    void anInitialDelayThatIsCorrectedAppliesWithoutVersionThree() {
        world.group().allMembersKnow(2);
        JobInstance first = start("a", Job.of("job", Schedule.fixedDelay(seconds(60), Duration.ofDays(365))));
        passUntil(-10);
        stop(first);
        passUntil(0);
        start("b", Job.of("job", Schedule.fixedDelay(seconds(60), seconds(1))));
        passUntil(70);

        assertThat(calls).containsExactly("b@1", "b@61");
    }

    @Test
    void aLongInitialDelayIsNeitherCutNorCountedAgainAtARestart() {
        Job job = Job.of("job", Schedule.fixedDelay(seconds(10), seconds(120)));
        passUntil(0);
        JobInstance first = start("a", job);
        passUntil(20);
        stop(first);
        start("b", job);
        passUntil(125);

        assertThat(calls).containsExactly("b@120");
    }

    private void runAheadForSixSeconds() {
        passUntil(-1);
        world.group().runAhead(AHEAD);
        passUntil(5);
        assertThat(status().nextFiring()).isAfter(at(3_600));
        world.group().setTimeBack();
        passUntil(6);
        firings.clear();
    }

    private boolean standsStill() {
        var known = Objects.requireNonNull(world.group().newest().jobs().all().get("job"));
        return new JobPlan(Wiring.specOf(EACH_MINUTE))
                .standsStill(known, world.now().toEpochMilli());
    }
}
