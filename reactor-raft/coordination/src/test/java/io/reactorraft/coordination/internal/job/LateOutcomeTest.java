package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent.Kind;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.internal.job.SchedulerThread.Ends;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.JobFinish;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.test.publisher.PublisherProbe;

/** The first run of the job begins at noon on "a", which is cut off 3 s later. The group closes the run within 16 s of that. */
class LateOutcomeTest extends JobCases {
    private static final Mono<Void> FAILURE = Mono.error(new IllegalStateException("planned"));

    private final JobInstance owner = start("a");

    @Test
    void aFinishedRunIsNotRepeated() {
        beginAndCutOff(HOURLY.repeats(1), owner.delay(seconds(5)), Ends.AT_A_CANCEL);
        passUntil(40);
        assertThat(status().counts()).isEqualTo(counts(0, 0, 1));

        comeBackAt(40);
        assertThat(calls).containsExactly("a@0");
        assertThat(status().counts()).isEqualTo(counts(1, 0, 0));
        assertThat(events(Kind.BROKEN_OFF)).isEmpty();
    }

    @Test
    void theNextOwnerRetriesAFailedRunThatItHasReportedAsBrokenOff() {
        Job job = HOURLY.retries(1, seconds(5));
        beginAndCutOff(job, owner.delay(seconds(5)).then(FAILURE), Ends.AT_A_CANCEL);
        startRival(job);
        passUntil(40);
        assertThat(events(Kind.BROKEN_OFF)).hasSize(1);

        comeBackAt(40);
        assertThat(calls).containsExactly("a@0", "b@45");
        assertThat(status().counts()).isEqualTo(counts(1, 1, 0));
    }

    @Test
    void anOutcomeDoesNotCountOnceALaterRunWasClaimed() {
        Job job = HOURLY.repeats(1).retries(1, seconds(1));
        beginAndCutOff(job, owner.delay(seconds(5)).then(FAILURE), Ends.AT_A_CANCEL);
        startRival(job);

        comeBackAt(40);
        assertThat(firings).extracting(Firing::attempt).containsExactly(1, 2);
        assertThat(status().counts()).isEqualTo(counts(1, 0, 1));
    }

    /** The rival waits for the lock, which the method has taken again, and would repeat the run at once. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMethodThatOutlastsItsSessionHasItsOutcome(boolean fails) {
        Job job = HOURLY.repeats(1);
        beginAndCutOff(job, owner.delay(seconds(60)).then(fails ? FAILURE : Mono.empty()), Ends.ONLY_BY_ITSELF);
        passUntil(20);
        owner.member().cut(false);
        passUntil(30);
        startRival(job);

        passUntil(90);
        assertThat(calls).containsExactly("a@0");
        assertThat(status().counts()).isEqualTo(fails ? counts(0, 1, 0) : counts(1, 0, 0));
        assertThat(events(fails ? Kind.FAILED : Kind.SUCCEEDED)).hasSize(1);
    }

    @Test
    void aTimeoutDuringAnOutageIsRecordedAsALateOutcome() {
        beginAndCutOff(HOURLY.timeout(seconds(5)), Mono.never(), Ends.AT_A_CANCEL);
        comeBackAt(40);
        assertThat(Objects.requireNonNull(status().lastRun()).error()).contains("timeout of PT5S");
    }

    @Test
    void aCancelledRunStaysBrokenOff() {
        beginAndCutOff(HOURLY.repeats(1), Mono.never(), Ends.AT_A_CANCEL);
        comeBackAt(40);
        assertThat(status().counts()).isEqualTo(counts(1, 0, 1));
    }

    @Test
    void anOwnerThatWasOutOfTouchItselfWaitsForTheOutcomesOfOthers() {
        Job job = HOURLY.repeats(1);
        beginAndCutOff(job, owner.delay(seconds(5)), Ends.AT_A_CANCEL);
        start("majority");
        JobInstance rival = startRival(job);
        passUntil(4);
        rival.member().cut(true);
        passUntil(40);
        rival.member().cut(false);

        comeBackAt(42);
        assertThat(calls).containsExactly("a@0");
        assertThat(status().counts()).isEqualTo(counts(1, 0, 0));
    }

    @Test
    void aFixedDelayCountsFromTheLateOutcome() {
        Job job = Job.of("job", Schedule.fixedDelay(seconds(30), seconds(30)));
        beginAndCutOff(job, owner.delay(seconds(60)), Ends.ONLY_BY_ITSELF);
        passUntil(20);
        owner.member().cut(false);
        passUntil(100);
        assertThat(times()).hasSize(2);
        assertThat(Duration.between(times().get(0), times().get(1))).isBetween(seconds(90), seconds(91));
    }

    @Test
    void anOutcomeOutlastsTheSubscriptionToItsJob() {
        Job job = HOURLY.repeats(1);
        Disposable first = owner.coordination()
                .schedule(job, firing -> owner.delay(seconds(5)))
                .subscribe();
        passUntil(1);
        owner.member().cut(true);
        passUntil(20);
        first.dispose();
        passUntil(21);
        schedule(owner, job);

        comeBackAt(40);
        assertThat(calls).isEmpty();
        assertThat(status().counts()).isEqualTo(counts(1, 0, 0));
    }

    @Test
    void beforeVersionFourTheRunStaysBrokenOff() {
        world.group().allMembersKnow(3);
        beginAndCutOff(HOURLY.repeats(1), owner.delay(seconds(5)), Ends.AT_A_CANCEL);
        comeBackAt(40);
        assertThat(firings).extracting(Firing::attempt).containsExactly(1, 2);
        assertThat(status().counts()).isEqualTo(counts(1, 0, 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 300})
    void anOutcomeWaitsTwoMinutesForTheNewRules(int allAreUpgraded) {
        world.group().allMembersKnow(3);
        beginAndCutOff(HOURLY, owner.delay(seconds(5)), Ends.AT_A_CANCEL);
        comeBackAt(40);
        passUntil(allAreUpgraded);
        world.group().allMembersKnow(4);
        passUntil(400);

        assertThat(status().counts()).isEqualTo(allAreUpgraded == 100 ? counts(1, 0, 0) : counts(0, 0, 1));
        assertThat(world.group().log())
                .filteredOn(entry -> entry.command().getJob().hasFinish())
                .hasSizeLessThanOrEqualTo(LateOutcomes.MAX_REFUSALS);
    }

    @Test
    void beyondTheLimitTheOldestOutcomeIsGivenUp() {
        Workers workers = new Workers(world.group().time(), world.group().time(), world.group()::now);
        ReplicaBackend backend = new ReplicaBackend(world.group().join("c"), workers, seconds(15));
        LateOutcomes outcomes =
                new LateOutcomes(new LockOwner(backend, workers, seconds(15), 1), workers, Mono.never(), 2);
        PublisherProbe<JobLink.Reply> oldest = PublisherProbe.of(Mono.never());

        List<CompletableFuture<Void>> sent = Stream.of("first", "second", "third")
                .map(job -> outcomes.keep(
                                job, JobFinish.getDefaultInstance(), job.equals("first") ? oldest.mono() : Mono.never())
                        .toFuture())
                .toList();

        oldest.assertWasCancelled();
        assertThat(sent).extracting(CompletableFuture::isDone).containsExactly(true, false, false);
    }

    private void beginAndCutOff(Job job, Mono<?> firstRun, Ends ends) {
        work = firing -> SchedulerThread.call(firings.size() == 1 ? firstRun : Mono.empty(), ends);
        schedule(owner, job.inTurns(owner.thread()::newTurn));
        passUntil(3);
        owner.member().cut(true);
    }

    private JobInstance startRival(Job job) {
        JobInstance rival = start("b");
        return schedule(rival, job.inTurns(rival.thread()::newTurn));
    }

    private void comeBackAt(long second) {
        passUntil(second);
        owner.member().cut(false);
        passUntil(second + 15);
    }

    private static JobStatus.Counts counts(long succeeded, long failed, long brokenOff) {
        return new JobStatus.Counts(succeeded, failed, brokenOff, 0, 0, 0, 0);
    }
}
