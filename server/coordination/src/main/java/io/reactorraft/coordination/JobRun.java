package io.reactorraft.coordination;

import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobFinish;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredRun;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One try to run a job: takes the job's lock, claims a firing, runs the work, records the outcome, and releases the lock. If the session is
 * lost on the way, the work is cancelled, and the group finds the run broken off. Thread-safe.
 */
final class JobRun {
    private final Owner owner;
    private final Workers workers;
    private final JobLink link;
    private final JobEvents events;
    private final Function<? super Firing, ? extends Publisher<?>> work;
    private final AtomicBoolean decided = new AtomicBoolean();
    private volatile @Nullable Firing firing;

    JobRun(
            Owner owner,
            Workers workers,
            JobLink link,
            JobEvents events,
            Function<? super Firing, ? extends Publisher<?>> work) {
        this.owner = owner;
        this.workers = workers;
        this.link = link;
        this.events = events;
        this.work = work;
    }

    /**
     * Emits the group's last answer once the lock is released, or nothing if the job must be asked for anew.
     *
     * @param plan asked once the lock is held, which may be much later; anything but a begin ends the try
     */
    Mono<JobLink.Reply> start(StoredJob known, Supplier<JobCommand.@Nullable Builder> plan) {
        return Mono.usingWhen(
                        Mono.fromSupplier(this::askForLock),
                        held -> held.claim()
                                .granted()
                                .publishOn(workers.signals())
                                .flatMap(grant -> claim(held, grant, known, plan.get()))
                                .takeUntilOther(held.lost()),
                        held -> held.ended().then(Mono.defer(() -> owner.release(held.claim()))))
                .cancelOn(workers.cancels()); // the work's cancel() may block
    }

    /** Keeps a try that still waits for the lock from claiming anything. Answers false if it is too late for that. */
    boolean abandon() {
        return decided.compareAndSet(false, true);
    }

    private Work<Object> askForLock() {
        Claim claim = owner.claim(new Claim(Kind.LOCK, JobMemory.lockOf(link.id()), Patience.UNLIMITED, null));
        // After a pause of the process, the owner's thread may not have noticed the loss yet. Or that thread finds a
        // confirmed
        // heartbeat, and keeps the session. So the run must end by itself.
        return new Work<>(
                claim, grant -> owner.holds(claim) ? call() : Flux.error(new CancellationException()), workers);
    }

    private Flux<Object> call() {
        Firing claimed = Objects.requireNonNull(firing);
        return Flux.<Object>from(work.apply(claimed)).contextWrite(context -> context.put(Firing.class, claimed));
    }

    /** Asks until the group answers. Otherwise a firing might be claimed, and never run. */
    private Mono<JobLink.Reply> claim(
            Work<Object> held, Grant grant, StoredJob known, JobCommand.@Nullable Builder command) {
        if (command == null || !command.hasBegin() || !decided.compareAndSet(false, true)) {
            return Mono.empty();
        }
        command.getBeginBuilder().setFence(grant.fence());
        return link.insist(command).flatMap(reply -> {
            StoredJob after = reply.job();
            if (after == null || after.getOpen().getFence() != grant.fence()) {
                return Mono.just(reply);
            }
            StoredRun run = after.getOpen();
            firing = new Firing(
                    link.id(),
                    Instant.ofEpochMilli(run.getScheduled()),
                    run.getFence(),
                    run.getAttempt(),
                    run.getManual());
            events.began(run, known, after);
            return run(held, grant, run);
        });
    }

    private Mono<JobLink.Reply> run(Work<Object> held, Grant grant, StoredRun run) {
        long began = workers.nanoTime().getAsLong();
        return held.begin(grant)
                .then(Mono.fromSupplier(() -> ended(run, began, null)))
                .onErrorResume(error -> Mono.just(ended(run, began, error)))
                .flatMap(finish -> link.insist(JobCommand.newBuilder().setFinish(finish)));
    }

    private JobFinish ended(StoredRun run, long beganNanos, @Nullable Throwable error) {
        JobFinish.Builder finish = JobFinish.newBuilder().setFence(run.getFence());
        if (error instanceof CancellationException) {
            return finish.setOutcome(RunOutcome.RUN_BROKEN_OFF).build();
        }
        Duration took = Duration.ofNanos(workers.nanoTime().getAsLong() - beganNanos);
        events.tell(error == null ? JobEvent.Kind.SUCCEEDED : JobEvent.Kind.FAILED, run, took, error);
        if (error == null) {
            return finish.setOutcome(RunOutcome.RUN_SUCCEEDED).build();
        }
        String text = error.toString();
        return finish.setOutcome(RunOutcome.RUN_FAILED)
                .setError(text.substring(0, Math.min(text.length(), Limits.MAX_JOB_TEXT)))
                .build();
    }
}
