package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobEvent.Kind;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.CoordinationState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What a job does, case by case, in virtual time. */
class JobTest {
    private static final Instant NOON = Instant.parse("2026-05-04T12:00:00Z");
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Schedule EACH_MINUTE = every(MINUTE);

    private final JobWorld world =
            new JobWorld(new SplittableRandom(1), CoordinationState::apply, at(-30), Duration.ofSeconds(15));
    private final List<Firing> firings = new ArrayList<>();
    private Function<Firing, Publisher<?>> work = firing -> Mono.empty();
    private JobInstance operator;

    JobTest() {
        world.group().calmDown();
        operator = startMajority();
    }

    @Test
    void eachFiringRunsOnOneInstanceAndKnowsItsTimeAndToken() {
        List<Firing> inContext = new ArrayList<>();
        work = firing -> Mono.deferContextual(context -> Mono.just(context.get(Firing.class)))
                .doOnNext(inContext::add);
        Stream.of("a", "b", "c").forEach(id -> start(id, Job.of("job", EACH_MINUTE)));
        world.passUntil(at(130));

        assertThat(times()).containsExactly(at(0), at(60), at(120));
        assertThat(inContext).isEqualTo(firings);
        assertThat(firings.stream().map(Firing::fencingToken)).isSorted().doesNotHaveDuplicates();
        JobStatus status = status();
        assertThat(status.owner()).isIn("a", "b", "c").isEqualTo(lastRun().instance());
        assertThat(status.nextFiring()).isEqualTo(at(180));
        assertThat(status.counts()).isEqualTo(new JobStatus.Counts(3, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void aRunWaitsForTheClockOfItsMachineAndAFastClockDoesNotHurryIt() {
        List<Instant> began = new ArrayList<>();
        Function<Firing, Publisher<?>> noteTime = firing -> Mono.fromRunnable(() -> began.add(world.now()));
        world.start("fast", Duration.ofDays(3)).schedule(Job.of("fast", EACH_MINUTE), noteTime);
        world.start("slow", Duration.ofSeconds(-4)).schedule(Job.of("slow", EACH_MINUTE), noteTime);
        world.start("lost", Duration.ofDays(-3)).schedule(Job.of("lost", EACH_MINUTE), noteTime);
        world.passUntil(at(30));

        assertThat(began.stream().map(time -> time.truncatedTo(ChronoUnit.SECONDS)))
                .containsExactly(at(0), at(4), at(10));
    }

    @Test
    void anErrorIsAnOutcomeAndIsNotRepeated() {
        work = firing -> {
            throw new NoClassDefFoundError("x".repeat(1_000));
        };
        start("a", Job.of("job", EACH_MINUTE).repeats(3));
        world.passUntil(at(70));

        assertThat(times()).containsExactly(at(0), at(60));
        assertThat(lastRun().outcome()).isEqualTo(JobStatus.Outcome.FAILED);
        assertThat(lastRun().error())
                .startsWith("java.lang.NoClassDefFoundError")
                .hasSize(Limits.MAX_JOB_TEXT);
        assertThat(events(Kind.FAILED)).hasSize(2).allMatch(event -> event.error() instanceof NoClassDefFoundError);
    }

    @Test
    void firingsWithoutAnOwnerBecomeOneUnlessTheyAreTooLate() {
        Job job = Job.of("job", EACH_MINUTE).maxLateness(Duration.ofSeconds(150));
        runAndStop(job, at(10));
        world.passUntil(at(310));
        start("b", job);
        world.passUntil(at(320));

        assertThat(times()).containsExactly(at(0), at(300));
        assertThat(status().counts()).isEqualTo(new JobStatus.Counts(2, 0, 0, 2, 2, 0, 0));
        assertThat(events(Kind.MISSED))
                .containsExactly(new JobEvent("job", Kind.MISSED, at(60), at(120), 2, Duration.ZERO, null));
    }

    @Test
    void byDefaultAnHourIsTooLateAndALongGapIsCountedInSteps() {
        Job job = Job.of("job", every(Duration.ofSeconds(1)));
        runAndStop(job, at(0).plusMillis(500));
        world.killAll();
        world.passUntil(at(7_200).plusMillis(100));
        operator = startMajority();
        firings.clear();
        start("b", job);
        world.pass(Duration.ofSeconds(2));

        assertThat(times().get(0)).isAfterOrEqualTo(at(7_200));
        assertThat(status().counts().missed()).isBetween(3_600L, 3_602L);
        assertThat(status().counts().merged()).isBetween(3_598L, 3_600L);
        assertThat(events(Kind.MISSED)).allMatch(event -> event.count() <= JobPlan.MAX_COUNTED);
    }

    @Test
    void theRunOfADeadOwnerStaysOpenUntilItsSessionEndsAndIsNotRepeated() {
        Job job = Job.of("job", every(Duration.ofSeconds(5)))
                .ownedWhile(Flux.just(true).concatWith(Flux.never()));
        work = firing -> Mono.never();
        JobInstance first = start("a", job);
        world.passUntil(at(-24));
        world.kill(first);
        work = firing -> Mono.empty();
        start("b", job);
        world.passUntil(at(-16));
        assertThat(times()).containsExactly(at(-25));
        assertThat(Objects.requireNonNull(status().openRun()).instance()).isEqualTo("a");

        world.passUntil(at(-4));
        assertThat(times()).doesNotHaveDuplicates().endsWith(at(-5));
        assertThat(events(Kind.BROKEN_OFF)).extracting(JobEvent::scheduledTime).containsExactly(at(-25));
        assertThat(events(Kind.WAITED)).hasSize(1);
    }

    @Test
    void aRunThatIsBrokenOffIsRepeatedSoOftenAsTheJobAsks() {
        work = firing -> Mono.error(new CancellationException());
        start("a", Job.of("job", EACH_MINUTE).repeats(2));
        world.passUntil(at(30));

        assertThat(times()).containsExactly(at(0), at(0), at(0));
        assertThat(firings).extracting(Firing::attempt).containsExactly(1, 2, 3);
        assertThat(status().counts().brokenOff()).isEqualTo(3);
    }

    @Test
    void aFixedDelayCountsFromTheEndOfTheGroupsLastRun() {
        Job job = Job.of("job", Schedule.fixedDelay(Duration.ofSeconds(100), Duration.ofSeconds(30)));
        work = firing -> operator.delay(Duration.ofSeconds(20));
        runAndStop(job, at(5)); // waits for the run
        start("b", job);
        world.passUntil(at(150));

        assertThat(seconds()).containsExactly(at(0), at(120));
    }

    @Test
    void aFixedRateCountsFromTheGroupsLastFiring() {
        Job job = Job.of("job", Schedule.fixedRate(Duration.ofSeconds(100), Duration.ofSeconds(30)));
        work = firing -> operator.delay(Duration.ofSeconds(20));
        runAndStop(job, at(5));
        start("b", job);
        world.passUntil(at(150));

        assertThat(seconds()).containsExactly(at(0), at(100));
    }

    @Test
    void aChangedScheduleMakesUpForNothingThatWasNotDue() {
        runAndStop(Job.of("job", every(Duration.ofHours(1))), at(130));
        start("b", Job.of("job", EACH_MINUTE));
        world.passUntil(at(190));

        assertThat(times()).containsExactly(at(0), at(180));
        assertThat(status().schedule()).isEqualTo(EACH_MINUTE.description());
        assertThat(status().counts().merged()).isZero();
    }

    @Test
    void firingsFromBeforeARestoreAreUnknownAndNeverMadeUp() {
        Job job = Job.of("job", EACH_MINUTE).repeats(1);
        work = firing -> operator.delay(Duration.ofSeconds(5));
        start("a", job);
        world.passUntil(at(2));
        List<ByteBuffer> duringARun = world.backup();
        world.passUntil(at(130));
        world.killAll();
        world.group().beginAnewByTheClock(duringARun);
        operator = startMajority();
        start("a", job);
        world.passUntil(at(170));
        assertThat(lastRun().outcome()).isEqualTo(JobStatus.Outcome.UNKNOWN);
        assertThat(status().rememberedSince()).isBetween(at(140), at(142));
        world.passUntil(at(190));

        assertThat(times()).containsExactly(at(0), at(60), at(120), at(180));
        assertThat(events(Kind.UNKNOWN))
                .containsExactly(
                        new JobEvent("job", Kind.UNKNOWN, at(0), at(0), 1, Duration.ZERO, null),
                        new JobEvent("job", Kind.UNKNOWN, at(60), at(120), 2, Duration.ZERO, null));
    }

    @Test
    void anOperatorPausesAJobAndRunsItNow() {
        start("a", Job.of("job", EACH_MINUTE));
        world.passUntil(at(10));
        assertThat(world.await(admin().pause("job"))).isTrue();
        world.passUntil(at(90));
        assertThat(world.await(admin().runNow("job"))).isTrue();
        world.passUntil(at(130));
        assertThat(status().paused()).isTrue();
        assertThat(world.await(admin().resume("job"))).isTrue();
        world.passUntil(at(190));

        assertThat(seconds()).containsExactly(at(0), at(90), at(180));
        assertThat(firings).extracting(Firing::manual).containsExactly(false, true, false);
        assertThat(status().counts().skipped()).isEqualTo(2);
        assertThat(world.await(admin().runNow("no such job"))).isFalse();
    }

    @Test
    void aCancelBreaksTheRunOffAndFreesTheId() {
        JobInstance instance = world.start("a", Duration.ZERO);
        Flux<JobEvent> job = instance.coordination().schedule(Job.of("job", EACH_MINUTE), firing -> Mono.never());
        var first = job.subscribe();
        world.passUntil(at(5));
        assertThatThrownBy(() -> world.await(job.then())).hasMessageContaining("a job with the id 'job' already");
        first.dispose();

        assertThat(world.await(job.next()).kind()).isEqualTo(Kind.BROKEN_OFF);
    }

    @Test
    void aScheduleThatDoesNotGoOnEndsTheJobWithTheReason() {
        Job job = Job.of("job", Schedule.of("stuck", after -> after));
        Flux<JobEvent> events = operator.coordination().schedule(job, firing -> Mono.empty());

        assertThatThrownBy(() -> world.await(events.then())).hasMessageContaining("at least 1 ms after");
    }

    @Test
    void aSubscriberWithoutDemandKeepsTheLatestEventsAndHoldsNoRunUp() {
        Job job = Job.of("job", every(Duration.ofSeconds(1))).until(operator.delay(Duration.ofSeconds(200)));
        Flux<JobEvent> events = operator.coordination().schedule(job, firing -> Mono.empty());
        var all = events.concatMap(
                        event -> operator.delay(
                                Duration.between(world.now(), at(180)).isNegative()
                                        ? Duration.ZERO
                                        : Duration.between(world.now(), at(180))),
                        0)
                .count()
                .toFuture();
        world.passUntil(at(190));

        assertThat(status().counts().succeeded()).isGreaterThan(195);
        assertThat(all.getNow(0L)).isBetween((long) Jobs.MAX_EVENTS, Jobs.MAX_EVENTS + 3L);
    }

    @Test
    @Tag("slow")
    void jobsThatComeAMomentBeforeTheirFiringRunItThoughTheirCommandsWait() {
        int jobs = 2 * JobCommands.MAX_IN_FLIGHT;
        world.passUntil(at(0).minusMillis(3));
        for (int i = 0; i < jobs; i++) {
            operator.schedule(Job.of("job" + i, EACH_MINUTE), firing -> Mono.fromRunnable(() -> firings.add(firing)));
        }
        world.passUntil(at(10));

        assertThat(times()).hasSize(jobs).containsOnly(at(0));
    }

    private JobInstance startMajority() {
        world.start("idle", Duration.ZERO);
        return world.start("operator", Duration.ZERO);
    }

    private JobInstance start(String id, Job job) {
        JobInstance instance = world.start(id, Duration.ZERO);
        instance.schedule(job, firing -> {
            firings.add(firing);
            return work.apply(firing);
        });
        return instance;
    }

    private void runAndStop(Job job, Instant until) {
        JobInstance instance = start("a", job);
        world.passUntil(until);
        world.stop(instance, () -> {});
        while (world.running().containsKey("a")) {
            world.pass(Duration.ofMillis(100));
        }
    }

    private CoordinationAdmin admin() {
        return operator.coordination().admin();
    }

    private JobStatus status() {
        return world.await(admin().jobs()).items().get(0);
    }

    private JobStatus.Run lastRun() {
        return Objects.requireNonNull(status().lastRun());
    }

    private List<Instant> times() {
        return firings.stream().map(Firing::scheduledTime).toList();
    }

    /** The group may need a moment for its first answer. */
    private List<Instant> seconds() {
        return times().stream()
                .map(time -> Instant.ofEpochSecond(time.getEpochSecond() / 2 * 2))
                .toList();
    }

    private List<JobEvent> events(Kind kind) {
        return world.events().stream().filter(event -> event.kind() == kind).toList();
    }

    private static Instant at(long seconds) {
        return NOON.plusSeconds(seconds);
    }

    static Schedule every(Duration period) {
        long seconds = period.toSeconds();
        return Schedule.of(
                "every " + period, after -> Instant.ofEpochSecond((after.getEpochSecond() / seconds + 1) * seconds));
    }
}
