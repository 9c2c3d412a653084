package io.reactorraft.simulation.deployment;

import io.reactorraft.Leadership;
import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The scheduled jobs of all instances, and their checks. No firing begins twice, none is unknown, and the group's counts account for each.
 * A pause and a request to run are not forgotten. {@link Runs} checks the claims and outcomes.
 */
final class Firings {
    /** Runs on the group's leader. */
    static final String OFTEN = "often";

    /** Runs on whoever has a leadership, and may take long. It fails and times out, and has retries and a repeat. */
    static final String SELDOM = "seldom";

    /** Runs only on request. It fails, and has a retry. */
    static final String MANUAL = "manual";

    static final long OFTEN_MILLIS = 5_000;

    private static final long SELDOM_MILLIS = 20_000;

    private final Stage stage;
    private final SimulatedWorld world;
    private final Holders holders;
    private final Runs runs;
    private final int idleJobs;
    private final Map<String, Account> accounts = new HashMap<>();
    private long requestsSent;
    private long manualRunsOwed;

    /** What has really happened to one job. */
    private static final class Account {
        private final Set<Instant> begun = new HashSet<>();
        private final Set<Instant> covered = new HashSet<>();
        private final Set<List<Instant>> told = new HashSet<>(); // the first and last firing of each run
        private final Set<List<?>> attempts = new HashSet<>();
        private long runs;
        private long firstAttempts;
        private long completed;
        private long brokenOff;
        private @Nullable Long firstFiring;
        private @Nullable Boolean isPaused = false; // null: a command may or may not have taken effect
    }

    /** {@code idleJobs} never fire, and have long names. They fill the record. */
    Firings(Stage stage, Holders holders, SimulatedStore store, StoredRecords records, int idleJobs) {
        this.runs = new Runs(stage, store, records, List.of(OFTEN, SELDOM, MANUAL));
        this.stage = stage;
        this.world = stage.world();
        this.holders = holders;
        this.idleJobs = idleJobs;
    }

    Runs runs() {
        return runs;
    }

    private Account of(String job) {
        return accounts.computeIfAbsent(job, absent -> new Account());
    }

    private static long periodOf(String job) {
        return job.equals(OFTEN) ? OFTEN_MILLIS : SELDOM_MILLIS;
    }

    private static Job calendar(String job) {
        long period = periodOf(job);
        return Job.of(
                job,
                Schedule.of(
                        "every " + period + " ms",
                        after -> Instant.ofEpochMilli((after.toEpochMilli() / period + 1) * period)));
    }

    void schedule(Instance instance) {
        Schedule never = Schedule.of("never ".repeat(40), after -> null);
        schedule(
                instance,
                calendar(OFTEN).ownedWhile(instance.node().leadership().map(Leadership::leading)),
                500);
        schedule(
                instance,
                calendar(SELDOM)
                        .maxLateness(Duration.ofSeconds(25))
                        .timeout(Duration.ofSeconds(12))
                        .retries(2, Duration.ofSeconds(1))
                        .repeats(1),
                15_000);
        schedule(instance, Job.of(MANUAL, never).ownedBy(SELDOM).retries(1, Duration.ofSeconds(2)), 2_000);
        for (int job = 0; job < idleJobs; job++) {
            schedule(instance, Job.of("idle ".repeat(79) + job, never).ownedWhile(Flux.never()), 0);
        }
    }

    private void schedule(Instance instance, Job job, long longestMillis) {
        instance.coordination()
                .schedule(job.inTurns(Runs::newTurn), firing -> run(instance, firing, longestMillis))
                .subscribe(
                        event -> told(instance, event),
                        error -> world.violation("a job of " + instance.name() + " ends with " + error));
    }

    private Mono<Void> run(Instance instance, Firing firing, long longestMillis) {
        Account account = of(firing.job());
        stage.count(firing.manual() ? Reached.RUN_ON_REQUEST : Reached.FIRING);
        account.runs++;
        account.firstAttempts += firing.attempt() == 1 ? 1 : 0;
        account.begun.add(firing.scheduledTime());
        // Two requests have the same time while the log's time stands still.
        require(
                firing.manual()
                        ? account.firstAttempts <= requestsSent
                        : account.attempts.add(List.of(firing.scheduledTime(), firing.attempt())),
                "a firing begins twice",
                firing);
        Runnable ends = holders.begins(instance, new Grant(firing.job(), firing.fencingToken()));
        boolean fails = !firing.job().equals(OFTEN) && world.percent(25);
        boolean timesOut = firing.job().equals(SELDOM) && world.percent(5);
        long nanos = timesOut ? Stage.nanos(longestMillis) : stage.nanosUpTo(longestMillis);
        Runs.Run byChance = new Runs.Run(nanos, fails ? RunOutcome.RUN_FAILED : RunOutcome.RUN_SUCCEEDED);
        return runs.work(instance, firing, byChance)
                .doOnSuccess(done -> account.completed++)
                .doOnTerminate(ends)
                .doOnCancel(ends);
    }

    private void told(Instance instance, JobEvent event) {
        world.tell(instance.name(), event::toString);
        require(event.kind() != JobEvent.Kind.UNKNOWN, "a firing is unknown", event);
        if (event.kind() == JobEvent.Kind.BROKEN_OFF) {
            stage.count(Reached.RUN_BROKEN_OFF);
            of(event.job()).brokenOff++;
        } else if (event.kind() == JobEvent.Kind.BEGAN
                && !event.job().equals(MANUAL)
                && of(event.job()).told.add(List.of(event.firstTime(), event.scheduledTime()))) {
            for (Instant time = event.firstTime();
                    !time.isAfter(event.scheduledTime());
                    time = time.plusMillis(periodOf(event.job()))) {
                require(of(event.job()).covered.add(time), "a firing begins twice, merged into a later one", event);
            }
        }
    }

    long runsOf(String job) {
        return of(job).runs;
    }

    long brokenOffOf(String job) {
        return of(job).brokenOff;
    }

    long completedOf(String job) {
        return of(job).completed;
    }

    /** One at a time for each job. */
    Mono<Boolean> pause(Instance instance, String job, boolean pauses) {
        CoordinationAdmin admin = instance.coordination().admin();
        of(job).isPaused = null;
        return (pauses ? admin.pause(job) : admin.resume(job)).doOnNext(isKnown -> {
            stage.count(Reached.JOB_PAUSED_OR_RESUMED);
            of(job).isPaused = isKnown && pauses;
        });
    }

    Mono<Boolean> runNow(Instance instance) {
        long before = of(MANUAL).firstAttempts;
        requestsSent++;
        return instance.coordination()
                .admin()
                .runNow(MANUAL)
                .doOnNext(isKnown -> manualRunsOwed = Math.max(manualRunsOwed, isKnown ? before + 1 : 0));
    }

    /** Compares what the group remembers with what has happened. */
    Mono<?> audit(Instance instance) {
        Map<String, Long> runsBefore = new TreeMap<>();
        accounts.forEach((job, account) -> runsBefore.put(job, account.runs));
        long owed = manualRunsOwed;
        return instance.coordination().admin().jobs().doOnNext(jobs -> {
            for (JobStatus job : jobs.items()) {
                audit(job, Objects.requireNonNullElse(runsBefore.remove(job.id()), 0L), owed);
            }
            require(runsBefore.values().stream().allMatch(runs -> runs == 0), "jobs are forgotten", runsBefore);
        });
    }

    private void audit(JobStatus job, long runsBefore, long owed) {
        Account account = of(job.id());
        JobStatus.Counts counts = job.counts();
        long claimed = counts.succeeded() + counts.failed() + counts.brokenOff() + (job.openRun() == null ? 0 : 1);
        require(counts.unknown() == 0, "a firing is unknown", job);
        require(claimed >= runsBefore, "a run is forgotten", job);
        require(counts.succeeded() <= account.completed, "an outcome is made up", job);
        require(account.isPaused == null || account.isPaused == job.paused(), "a pause or its end is forgotten", job);
        long firstAttempts = claimed - followUpsOf(job);
        long settled = firstAttempts + counts.merged() + counts.missed() + counts.skipped();
        Instant next = job.nextFiring();
        if (job.id().equals(MANUAL)) {
            require(firstAttempts + (job.runRequested() ? 1 : 0) >= owed, "a request to run is forgotten", job);
        } else if (next != null && account.runs > 0 && next.toEpochMilli() % periodOf(job.id()) == 0) {
            long first = next.toEpochMilli() - settled * periodOf(job.id());
            boolean fits = account.firstFiring == null
                    ? account.begun.stream().allMatch(time -> time.toEpochMilli() >= first)
                    : account.firstFiring == first;
            require(fits, "the counts do not account for each firing once", job);
            account.firstFiring = first;
            stage.count(Reached.FIRINGS_ACCOUNTED_FOR);
        }
    }

    /** The retries and repeats among the job's claims. The store may be ahead of the group's answer, or lack its latest claim. */
    private long followUpsOf(JobStatus job) {
        JobStatus.Run latest = job.openRun() == null ? job.lastRun() : job.openRun();
        if (latest == null) {
            return 0;
        }
        long earlier = runs.followUpsOf(job.id()).stream()
                .filter(token -> token < latest.fencingToken())
                .count();
        return earlier + (latest.attempt() > 1 ? 1 : 0);
    }

    private void require(boolean holds, String otherwise, Object subject) {
        if (!holds && !stage.hasSourceLied()) {
            world.violation(otherwise + ": " + subject);
        }
    }
}
