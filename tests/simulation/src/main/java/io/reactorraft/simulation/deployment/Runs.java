package io.reactorraft.simulation.deployment;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.JobTurn;
import io.reactorraft.coordination.proto.JobCounts;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The runs of the jobs, compared with the claims in the store. The store has a run's claim when the run begins. A run that ended on a living
 * instance has that outcome, unless a later run was claimed. No outcome is made up, and each claim is counted once.
 */
final class Runs {
    /** For an instance that is a member again to send what it has kept. */
    private static final long SENDING_MILLIS = 20_000;

    private final Stage stage;
    private final StoredRecords records;
    private final Map<Long, Run> byToken = new HashMap<>();
    private final Map<String, Run> planned = new HashMap<>(); // by job
    private final Map<String, Stored> stored = new TreeMap<>(); // by job

    /** What the store has said of one job. */
    private static final class Stored {
        private final Set<Long> tokens = new TreeSet<>();
        private final Set<Long> followUps = new TreeSet<>(); // the tokens of retries and repeats
        private StoredJob job = StoredJob.getDefaultInstance();
    }

    /** One run: what its work is to do, what has really happened, and what the store says. */
    static final class Run {
        private final long nanos;
        private final RunOutcome ending;
        private @Nullable Instance instance;
        private @Nullable Firing firing;
        private RunOutcome outcome = RunOutcome.RUN_OPEN;
        private RunOutcome stored = RunOutcome.RUN_OPEN;

        Run(long nanos, RunOutcome ending) {
            this.nanos = nanos;
            this.ending = ending;
        }

        boolean hasBegun() {
            return firing != null;
        }

        boolean isBrokenOff() {
            return outcome == RunOutcome.RUN_BROKEN_OFF;
        }

        Instance instance() {
            return Objects.requireNonNull(instance);
        }

        Firing firing() {
            return Objects.requireNonNull(firing);
        }

        /** The outcome that the store has, or had last. */
        RunOutcome stored() {
            return stored;
        }

        private void end(RunOutcome how) {
            outcome = outcome == RunOutcome.RUN_OPEN ? how : outcome;
        }

        @Override
        public String toString() {
            return firing + " on " + instance + " with " + outcome + ", stored as " + stored;
        }
    }

    /** Tells its run of the timeout, which the work cannot tell from another cancel. */
    private static final class Turn implements JobTurn {
        private @Nullable Run run;

        @Override
        public Mono<Boolean> begin() {
            return Mono.just(true);
        }

        @Override
        public void interrupt() {
            if (run != null) {
                run.end(RunOutcome.RUN_FAILED);
            }
        }
    }

    Runs(Stage stage, SimulatedStore store, StoredRecords records, List<String> jobs) {
        this.stage = stage;
        this.records = records;
        jobs.forEach(job -> stored.put(job, new Stored()));
        store.watch(write -> {
            if (write.isOfRecord() && !stage.hasSourceLied()) {
                stored.forEach((job, known) -> see(known, claimOf(job)));
            }
        });
    }

    static JobTurn newTurn() {
        return new Turn();
    }

    /** The next first attempt of the job takes so long, and then ends in this way. */
    Run plan(String job, long millis, RunOutcome ending) {
        Run run = new Run(Stage.nanos(millis), ending);
        planned.put(job, run);
        return run;
    }

    /** The work of a run in a {@link #newTurn turn}. It is {@code byChance} unless another run was planned. */
    Mono<Void> work(Instance instance, Firing firing, Run byChance) {
        Run run = Objects.requireNonNullElse(firing.attempt() == 1 ? planned.remove(firing.job()) : null, byChance);
        run.instance = instance;
        run.firing = firing;
        byToken.put(firing.fencingToken(), run);
        if (!stage.hasSourceLied()) {
            require(latestToken(claimOf(firing.job())) >= firing.fencingToken(), "the store lacks a run's claim", run);
        }
        return Mono.<Void>create(sink -> {
                    ((Turn) sink.contextView().get(JobTurn.class)).run = run;
                    instance.process().after(run.nanos, sink::success);
                })
                .doOnSuccess(done -> run.end(run.ending))
                .doOnCancel(() -> run.end(RunOutcome.RUN_BROKEN_OFF))
                .then(Mono.defer(() -> switch (run.ending) {
                    case RUN_FAILED -> Mono.error(new IllegalStateException("the run fails as planned"));
                    case RUN_BROKEN_OFF -> Mono.error(new CancellationException());
                    default -> Mono.empty();
                }));
    }

    StoredJob claimOf(String job) {
        return Objects.requireNonNullElse(records.claimOf(job), StoredJob.getDefaultInstance());
    }

    private static long latestToken(StoredJob job) {
        return Math.max(job.getOpen().getFence(), job.getLast().getFence());
    }

    private void see(Stored known, StoredJob job) {
        StoredJob before = known.job;
        known.job = job;
        for (StoredRun run : List.of(job.getLast(), job.getOpen())) {
            if (run.getFence() != 0 && known.tokens.add(run.getFence()) && run.getAttempt() > 1) {
                known.followUps.add(run.getFence());
                stage.count(run.getRetries() > before.getLast().getRetries() ? Reached.RETRY : Reached.REPEAT);
            }
        }
        JobCounts counts = job.getCounts();
        long counted = counts.getSucceeded() + counts.getFailed() + counts.getBrokenOff() + counts.getUnknown();
        require(counted + (job.hasOpen() ? 1 : 0) == known.tokens.size(), "a claim is not counted once", job);
        StoredRun last = job.getLast();
        boolean isSameRun = last.getFence() == before.getLast().getFence();
        if (job.hasLast()
                && !(isSameRun && last.getOutcome() == before.getLast().getOutcome())) {
            seeOutcome(last);
            if (isSameRun) {
                stage.count(Reached.LATE_OUTCOME);
                require(!before.hasOpen(), "an outcome counts though a later run was claimed", job);
            }
        }
    }

    private void seeOutcome(StoredRun last) {
        Run run = byToken.get(last.getFence());
        boolean hasTimedOut = last.getError().startsWith(TimeoutException.class.getName());
        if (hasTimedOut) {
            stage.count(Reached.RUN_TIMED_OUT);
        }
        boolean isTrue = run == null ? hasTimedOut : run.outcome == last.getOutcome(); // a pause may precede the work
        require(isTrue || last.getOutcome() == RunOutcome.RUN_BROKEN_OFF, "an outcome is made up", last);
        if (run != null) {
            run.stored = last.getOutcome();
        }
    }

    /** The tokens of all retries and repeats of the job that the store has had. */
    Set<Long> followUpsOf(String job) {
        Stored known = stored.get(job);
        return known == null ? Set.of() : known.followUps;
    }

    /** In a whole group, the last run of each job has to get the outcome with which it has ended on an instance that stays. */
    void expectOutcomes() {
        for (Stored known : stored.values()) {
            long token = latestToken(known.job);
            Run run = byToken.get(token);
            boolean isOwed = run != null
                    && (run.outcome == RunOutcome.RUN_SUCCEEDED || run.outcome == RunOutcome.RUN_FAILED)
                    && stage.staying().contains(run.instance());
            if (run != null && isOwed && !stage.hasSourceLied()) {
                stage.await(SENDING_MILLIS, () -> run.stored == run.outcome || latestToken(known.job) > token);
                require(run.stored == run.outcome || latestToken(known.job) > token, "an outcome is lost", run);
            }
        }
    }

    /** This run has to end as planned, and the store has to say so within this time. No later run may get ahead of the outcome. */
    void expectOutcome(Run run, long millis) {
        require(stage.await(millis, () -> run.stored == run.ending), "an outcome is lost", run);
    }

    /** The next attempt of this run has to begin within this time. */
    void expectRetry(Run failed, long millis) {
        Firing first = failed.firing();
        boolean isRetried = stage.await(
                millis,
                () -> byToken.values().stream()
                        .map(Run::firing)
                        .anyMatch(each -> each.job().equals(first.job())
                                && each.scheduledTime().equals(first.scheduledTime())
                                && each.attempt() == first.attempt() + 1));
        require(isRetried, "a failed run is not retried", failed);
    }

    private void require(boolean holds, String otherwise, Object subject) {
        if (!holds) {
            stage.world().violation(otherwise + ": " + subject);
        }
    }
}
