package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.FollowingGroup;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.VirtualGroup;
import io.reactorraft.coordination.Wiring;
import io.reactorraft.coordination.internal.replica.RulesGate;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.internal.state.JobRules;
import io.reactorraft.coordination.internal.state.Listings;
import io.reactorraft.coordination.internal.state.RandomLog;
import io.reactorraft.coordination.internal.state.Results;
import io.reactorraft.coordination.proto.Acquire;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.JobBegin;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobDefine;
import io.reactorraft.coordination.proto.JobFinish;
import io.reactorraft.coordination.proto.JobLook;
import io.reactorraft.coordination.proto.JobPass;
import io.reactorraft.coordination.proto.ListQuery;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** What the replicated state does with the commands of jobs, whoever sends them. */
class JobMemoryTest {
    private static final String ID = "shop/invoices";

    private CoordinationState state = new CoordinationState();
    private long now = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    private int version = 2;
    private long requests;

    @Test
    void aClaimNeedsTheLockTheRevisionAndTheLogsTime() {
        long session = open();
        define(ID, now + 1_000);
        long fence = lock(session, JobMemory.lockOf(ID));
        assertThat(isDone(begin(fence, now + 1_000))).as("early").isFalse();
        now += 1_000;
        assertThat(isDone(begin(fence + 1, now))).as("without the lock").isFalse();
        assertThat(isDone(begin(fence, now).setRevision(1))).as("outdated").isFalse();

        JobCommand.Builder claim = begin(fence, now);
        assertThat(isDone(claim)).isTrue();
        now += 5_000;
        assertThat(isDone(begin(fence, now))).as("beside the open run").isFalse();
        assertThat(isDone(finish(fence))).isTrue();
        assertThat(isDone(claim)).as("a late copy").isFalse();
        assertThat(isDone(claim.setRevision(job().getRevision()))).as("again").isFalse();
        assertThat(isDone(finish(fence))).as("a second outcome").isFalse();
        assertThat(job().getCounts().getSucceeded()).isEqualTo(1);
    }

    @Test
    void aSnapshotKeepsOpenRunsRevokedSessionsAndANewBeginning() {
        long session = open();
        long fence = beginRun(session);
        apply(Commands.free(JobMemory.lockOf(ID), fence));
        goThroughASnapshot();
        assertThat(apply(Commands.beat(session)).getOutcome()).isEqualTo(Outcome.NO_SESSION);
        apply(Commands.end(session));
        assertThat(job().getLast().getOutcome()).isEqualTo(RunOutcome.RUN_BROKEN_OFF);

        state.begunAnew(2);
        goThroughASnapshot();
        open();
        goThroughASnapshot();
        define("never seen", now);
        assertThat(state.jobs().all().values())
                .extracting(StoredJob::getSince)
                .containsOnly(now + JobMemory.CLOCK_ERROR_MILLIS);
    }

    @Test
    void theHashShowsEachChangeOfAJob() {
        define(ID, now);
        long before = state.hash();
        isDone(JobCommand.newBuilder().setId(ID).setPause(true));
        assertThat(state.hash()).isNotEqualTo(before);
    }

    @Test
    void aJobThatNoInstanceHasExpiresButNotWhileInstancesComeBack() {
        define(ID, now);
        define("renamed", now);
        now += JobMemory.EXPIRY.toMillis() + 1;
        long session = open();
        for (int i = 0; i < JobMemory.BEATS_BEFORE_EXPIRY; i++) {
            apply(Commands.beat(session));
        }
        assertThat(isDone(JobCommand.newBuilder().setId(ID).setLook(JobLook.getDefaultInstance())))
                .isTrue();
        apply(Commands.beat(session));

        assertThat(state.jobs().all()).containsOnlyKeys(ID);
    }

    @Test
    void claimsOutlastASmallSetbackOfTheTimeAndNotALargeOne() {
        long claimed = now;
        isDone(finish(beginRun(open())));
        state.timeSetBack(Instant.ofEpochMilli(now).minus(Duration.ofHours(2)));
        assertThat(job().getSettled()).isEqualTo(claimed);

        Instant longAgo = Instant.ofEpochMilli(now).minus(Duration.ofDays(365));
        state.timeSetBack(longAgo);
        JobPlan plan = new JobPlan(Wiring.specOf(Job.of(ID, JobTest.every(Duration.ofHours(1)))));
        now = longAgo.toEpochMilli();
        assertThat(isDone(Objects.requireNonNull(plan.next(job(), new JobPlan.Moment(now, false, OptionalLong.empty())))
                        .setId(ID)))
                .isTrue();
        assertThat(job().getNext()).isEqualTo(now + Duration.ofHours(1).toMillis());
    }

    @Test
    void jobsSessionsAndTheListsOfANamespaceAreLimited() {
        for (int i = 0; i < Limits.MAX_JOBS; i++) {
            define((i % 2 == 0 ? "shop/" : "shop2/") + i, now);
        }
        for (int i = 0; i < Limits.MAX_SESSIONS; i++) {
            open();
        }
        assertThatThrownBy(() -> define("one more", now)).hasMessageContaining("remembers 10000 jobs");
        assertThatThrownBy(this::open).hasMessageContaining("has 10000 sessions");
        List.copyOf(state.sessions().keySet()).subList(0, 20).forEach(session -> lock(session, "shop/stock"));

        Listings shop = new Listings(state, "shop/");
        Answer jobs = shop.of(ListQuery.Subject.JOBS);
        assertThat(jobs.getTotal()).isEqualTo(Limits.MAX_JOBS / 2);
        assertThat(jobs.getJobsList())
                .hasSize(Listings.MAX_ITEMS)
                .allMatch(job -> job.getId().matches("\\d+"));
        assertThat(shop.of(ListQuery.Subject.SESSIONS).getSessionsList()).hasSize(Listings.MAX_ITEMS);
        assertThat(shop.of(ListQuery.Subject.LOCKS).getNamesList())
                .singleElement()
                .satisfies(lock -> {
                    assertThat(lock.getWaiting()).isEqualTo(19);
                    assertThat(lock.getPartiesList())
                            .hasSize(1 + Listings.MAX_WAITING)
                            .allMatch(each -> each.getInstance().equals("n1"));
                });
    }

    @Test
    void newCommandsStayOutOfTheLogUntilVersionTwoIsInForce() {
        version = 1;
        List<Command> log = new ArrayList<>();
        FollowingGroup group = new FollowingGroup() {
            @Override
            public Mono<Result> propose(Command command) {
                return Mono.just(command).doOnNext(log::add).map(each -> apply(each));
            }

            @Override
            public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
                return Mono.fromSupplier(() -> query.apply(state));
            }

            @Override
            public boolean mayUseFirstRules() {
                return true;
            }
        };
        RulesGate gate = new RulesGate(group, new VirtualGroup().workers());
        open();
        long hash = state.hash();
        Command job = Commands.job(JobCommand.getDefaultInstance());
        StepVerifier.create(gate.propose(job).concatWith(gate.propose(Commands.free("stock", 1))))
                .expectNext(Results.FIRST_RULES, Results.FIRST_RULES)
                .expectComplete()
                .verify(Duration.ofMinutes(1));
        assertThat(log).containsOnly(Commands.beat(0));
        assertThat(state.hash()).isEqualTo(hash);

        version = 2;
        StepVerifier.create(gate.propose(job))
                .expectNextMatches(Result::hasJob)
                .expectComplete()
                .verify(Duration.ofMinutes(1));
    }

    /** A process learns of its own claim only when the run has ended, and another process may know even less. */
    @Test
    void aProcessThatOutlivesItsGroupDoesNotBeginAFiringAgainThatTheLostGroupMayHaveClaimed() {
        long firing = now + 60_000;
        JobPlan plan = new JobPlan(Wiring.specOf(Job.of(ID, JobTest.every(Duration.ofMinutes(1)))));
        assertThat(isDone(plan.create(now, now, null).setId(ID))).isTrue();
        StoredJob beforeTheClaim = job();

        state = new CoordinationState();
        now = firing - 3_000; // the new leader's clock is behind
        assertThat(isDone(plan.create(now, now + JobMemory.CLOCK_ERROR_MILLIS, beforeTheClaim)
                        .setId(ID)))
                .isTrue();
        now = firing;

        JobCommand.Builder next =
                Objects.requireNonNull(plan.next(job(), new JobPlan.Moment(now, false, OptionalLong.empty())));
        assertThat(next.hasBegin()).isFalse();
        assertThat(next.getPass().getWhy()).isEqualTo(JobPass.Why.UNKNOWN);
        assertThat(isDone(next.setId(ID))).isTrue();
        assertThat(job().getNext()).isEqualTo(firing + 60_000);
    }

    @Test
    void aProcessThatOutlivesItsGroupKeepsTheNextFiringUnlessTheLostClockWasDaysAhead() {
        JobPlan plan = new JobPlan(Wiring.specOf(Job.of(ID, JobTest.every(Duration.ofMinutes(1)))));
        assertThat(isDone(plan.create(now, now, null).setId(ID))).isTrue();
        long daysBefore = now - 2 * JobMemory.MAX_SETBACK.toMillis();

        assertThat(plan.create(now - 30_000, now - 30_000 + JobMemory.CLOCK_ERROR_MILLIS, job())
                        .getDefine()
                        .getNext())
                .isEqualTo(job().getNext());
        assertThat(plan.create(daysBefore, daysBefore + JobMemory.CLOCK_ERROR_MILLIS, job())
                        .getDefine()
                        .getNext())
                .isEqualTo(daysBefore + 60_000);
    }

    @Test
    void theCommandsOfVersionThreeChangeNothingUnderVersionTwo() {
        long fence = beginRun(open());
        JobCommand.Builder failure = finish(fence);
        failure.getFinishBuilder().setOutcome(RunOutcome.RUN_FAILED);
        assertThat(isDone(failure)).isTrue();
        JobBegin.Builder retry = JobBegin.newBuilder().setFence(fence).setCause(JobBegin.Cause.RETRY);
        JobDefine.Builder rewind = JobDefine.newBuilder().setNext(now);
        CoordinationState before = state;

        for (JobCommand.Builder command : List.of(
                JobCommand.newBuilder().setBegin(retry),
                JobCommand.newBuilder().setRewind(rewind),
                JobCommand.newBuilder().setForget(true))) {
            state = RandomLog.restored(before);
            version = 2;
            apply(Commands.job(JobCommands.WANT_THIRD_RULES));
            assertThat(isDone(command.setId(ID).setRevision(job().getRevision())))
                    .isFalse();
            assertThat(state.hash()).isEqualTo(before.hash());
            version = 3;
            assertThat(isDone(command)).isTrue();
            assertThat(state.hash()).isNotEqualTo(before.hash());
            goThroughASnapshot();
        }
    }

    @Test
    void aLateOutcomeChangesNothingBeforeVersionFourAndCountsOnceThen() {
        long session = open();
        long fence = beginRun(session);
        apply(Commands.end(session));
        long hash = state.hash();
        version = 3;
        JobCommand.Builder cancelled = finish(fence);
        cancelled.getFinishBuilder().setOutcome(RunOutcome.RUN_BROKEN_OFF);
        assertThat(isDone(cancelled)).isFalse();
        assertThat(isDone(finish(fence + 1))).isFalse();
        assertThat(isDone(finish(fence))).isFalse();
        assertThat(state.hash()).isEqualTo(hash);

        version = 4;
        assertThat(isDone(finish(fence))).isTrue();
        assertThat(isDone(finish(fence))).isFalse();
        assertThat(job().getCounts().getSucceeded()).isEqualTo(1);
        assertThat(job().getCounts().getBrokenOff()).isZero();
        goThroughASnapshot();
    }

    /** Release 0.5 may be given the stored claims together with a saved state from before version 4. */
    @Test
    void aLateOutcomeLeavesTheJobAsAnOutcomeInTimeDoes() {
        long session = open();
        long fence = beginRun(session);
        CoordinationState late = RandomLog.restored(state);
        version = 3;
        assertThat(isDone(finish(fence))).isTrue();
        StoredJob inTime = job();

        state = late;
        version = 4;
        apply(Commands.end(session));
        assertThat(isDone(finish(fence))).isTrue();
        assertThat(job().toBuilder().setRevision(inTime.getRevision()).build()).isEqualTo(inTime);
    }

    @Test
    void aLateFailureFromBeforeANewBeginningIsNotRetried() {
        version = 4;
        JobCommand.Builder failure = finish(beginRun(open()));
        failure.getFinishBuilder().setOutcome(RunOutcome.RUN_FAILED);
        state.begunAnew(version);
        open();
        now += 60_000;

        assertThat(isDone(failure)).isTrue();
        assertThat(job().getCounts().getUnknown()).isZero();
        assertThat(JobRules.isRetriable(job(), 1)).isFalse();
    }

    @Test
    void aFixedDelayThatKeepsItsNextFiringFromALostGroupIsNotBroughtForward() {
        Schedule daily = Schedule.fixedDelay(Duration.ofDays(1), Duration.ZERO);
        JobPlan plan = new JobPlan(Wiring.specOf(Job.of(ID, daily)));
        StoredJob earlier = StoredJob.newBuilder()
                .setSchedule(daily.description())
                .setNext(now + Duration.ofHours(23).toMillis())
                .build();
        assertThat(isDone(plan.create(now, now, earlier).setId(ID))).isTrue();
        assertThat(plan.next(job(), new JobPlan.Moment(now, true, OptionalLong.empty())))
                .isNull();
    }

    private void goThroughASnapshot() {
        long hash = state.hash();
        state = RandomLog.restored(state);
        assertThat(state.hash()).isEqualTo(hash);
    }

    private long beginRun(long session) {
        define(ID, now);
        long fence = lock(session, JobMemory.lockOf(ID));
        assertThat(isDone(begin(fence, now))).isTrue();
        return fence;
    }

    private long open() {
        return apply(Commands.open("shop/n1", 15_000)).getNumber();
    }

    private long lock(long session, String name) {
        Acquire.Builder acquire =
                Acquire.newBuilder().setSession(session).setRequest(++requests).setName(name);
        return apply(Command.newBuilder().setAcquire(acquire).build()).getNumber();
    }

    private void define(String id, long next) {
        JobDefine.Builder define =
                JobDefine.newBuilder().setSchedule("each second").setSince(now).setNext(next);
        assertThat(isDone(JobCommand.newBuilder().setId(id).setDefine(define))).isTrue();
    }

    private JobCommand.Builder begin(long fence, long scheduled) {
        return JobCommand.newBuilder()
                .setId(ID)
                .setRevision(job().getRevision())
                .setBegin(JobBegin.newBuilder()
                        .setFence(fence)
                        .setScheduled(scheduled)
                        .setNext(scheduled + 1_000));
    }

    private static JobCommand.Builder finish(long fence) {
        return JobCommand.newBuilder()
                .setId(ID)
                .setFinish(JobFinish.newBuilder().setFence(fence).setOutcome(RunOutcome.RUN_SUCCEEDED));
    }

    private StoredJob job() {
        return Objects.requireNonNull(state.jobs().all().get(ID));
    }

    private boolean isDone(JobCommand.Builder command) {
        return apply(Commands.job(command.build())).getOutcome() == Outcome.DONE;
    }

    private Result apply(Command command) {
        return state.apply(new Committed<>(1, 1, Instant.ofEpochMilli(now), version, command));
    }
}
