package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Wiring;
import io.reactorraft.coordination.internal.job.SchedulerThread.Ends;
import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.proto.RunOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The methods of the jobs of a {@link JobSeed}, which take their time, fail and hang; and the operator who frees them. */
final class JobApplication {
    private static final List<Ends> ENDS = List.of(Ends.values());

    private final JobWorld world;
    private final SplittableRandom random;
    private final Flaw flaw;
    private final Duration operatorLooks;
    private boolean hangsForGood = true;

    /** What an application may do wrong, and a {@link JobLedger} must notice. */
    enum Flaw {
        NONE,
        CLAIMS_BEFORE_IT_HAS_THE_THREAD,
        RUNS_BEFORE_IT_IS_READY,
        STANDS_BEFORE_IT_IS_READY,
        STANDS_FOR_A_JOB_THAT_IT_LACKS
    }

    JobApplication(JobWorld world, SplittableRandom random, Flaw flaw, Duration operatorLooks) {
        this.world = world;
        this.random = random;
        this.flaw = flaw;
        this.operatorLooks = operatorLooks;
    }

    /** From now on a method hangs only if its timeout ends it. */
    void calmDown() {
        hangsForGood = false;
    }

    void schedule(JobInstance instance, Job job, JobLedger ledger, Duration startTime) {
        Instant readyFrom = world.now().plus(startTime);
        Job whenReady = flaw == Flaw.RUNS_BEFORE_IT_IS_READY
                ? job
                : job.readyWhile(instance.delay(startTime).thenReturn(true));
        boolean claimsFirst = flaw == Flaw.CLAIMS_BEFORE_IT_HAS_THE_THREAD;
        instance.schedule(claimsFirst ? whenReady : whenReady.inTurns(instance.thread()::newTurn), firing -> {
            Ends ends = ENDS.get(random.nextInt(ENDS.size()));
            Mono<?> method = body(instance, job, ends)
                    .doFirst(() -> ledger.begin(instance, firing, ends, readyFrom))
                    .doOnSuccess(done -> ledger.end(firing, RunOutcome.RUN_SUCCEEDED))
                    .doOnError(error -> ledger.end(firing, RunOutcome.RUN_FAILED))
                    .doOnCancel(() -> ledger.end(firing, RunOutcome.RUN_BROKEN_OFF));
            freeIfItHangs(instance, job, method);
            return claimsFirst ? instance.thread().queue(method) : SchedulerThread.call(method, ends);
        });
        if (flaw == Flaw.STANDS_BEFORE_IT_IS_READY) {
            stand(instance, job);
        }
    }

    void leaveOut(JobInstance instance, Job job) {
        if (flaw == Flaw.STANDS_FOR_A_JOB_THAT_IT_LACKS) {
            stand(instance, job);
        }
    }

    private static void stand(JobInstance instance, Job job) {
        instance.coordination()
                .leadership(Wiring.specOf(job).leadership())
                .whileLeader(grant -> Flux.never())
                .onErrorComplete()
                .subscribe();
    }

    private Mono<?> body(JobInstance instance, Job job, Ends ends) {
        boolean timesOut = job.timeout().isPresent() && ends != Ends.ONLY_BY_ITSELF;
        if ((hangsForGood || timesOut) && random.nextInt(25) == 0) {
            return Mono.never();
        }
        Mono<Long> busy = instance.delay(Duration.ofMillis(random.nextInt(random.nextInt(4) == 0 ? 5_000 : 300)));
        return random.nextInt(8) == 0 ? busy.then(Mono.error(new IllegalStateException("planned"))) : busy;
    }

    /** The operator can help only while the instance that hangs holds the job's lock. */
    private void freeIfItHangs(JobInstance instance, Job job, Mono<?> method) {
        world.group().after(operatorLooks, () -> {
            if (instance.member().isGone() || !instance.thread().isIn(method)) {
                return;
            }
            OwnerSession holder = world.holderOfRuns(job.id());
            if (holder != null && holder.instance().equals(instance.id())) {
                List<JobInstance> all = List.copyOf(world.running().values());
                CoordinationAdmin admin =
                        all.get(random.nextInt(all.size())).coordination().admin();
                admin.freeLock(JobMemory.lockOf(job.id())).onErrorComplete().subscribe();
            }
            freeIfItHangs(instance, job, method);
        });
    }
}
