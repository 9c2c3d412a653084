package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Job;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * Subscribes to {@code Coordination.schedule} for the jobs of {@link RememberedJobs} and {@link RuntimeJobs}. It gives
 * each run a {@link ThreadTurn}, passes the events to each {@link JobListener}, and subscribes again after an error.
 *
 * <p>The coordination refuses two jobs with the same id on one instance. So a job that replaces another job, as after
 * the refresh of a bean, begins only once its predecessor has ended. Thread-safe.
 */
public final class RunningJobs {
    private static final Logger LOG = LoggerFactory.getLogger(RunningJobs.class);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private final @Nullable Coordination coordination;
    private final List<JobListener> listeners;

    /** The newest job of each id. */
    private final Map<String, Running> latest = new HashMap<>();

    /** One job. It is ending once it was asked to end, and has ended once its last run is over. */
    private record Running(AtomicBoolean isEnding, Sinks.Empty<Void> ended) {}

    /** Creates an empty set of jobs. If the coordination is null, every job is refused. */
    public RunningJobs(@Nullable Coordination coordination, List<JobListener> listeners) {
        this.coordination = coordination;
        this.listeners = listeners;
    }

    Coordination coordination() {
        if (coordination == null) {
            throw new IllegalStateException(
                    "jobs need a Coordination bean: do not exclude RaftCoordinationAutoConfiguration");
        }
        return coordination;
    }

    /**
     * Runs the job from the completion of {@code begin} until the completion of {@code end}.
     *
     * @return completes once the outcome of the last run is recorded, and never fails
     * @throws IllegalArgumentException if another job has this id and is not ending
     */
    synchronized Mono<Void> run(
            Job job, ThreadTurn.Place place, Supplier<JobWork> work, Mono<Void> begin, Mono<Void> end) {
        Coordination group = coordination();
        Running before = latest.get(job.id());
        if (before != null && !before.isEnding.get()) {
            throw new IllegalArgumentException(
                    "a @Scheduled method and a job of RaftJobs have the same id '" + job.id() + "'");
        }
        Running running = new Running(new AtomicBoolean(), Sinks.empty());
        listeners.forEach(listener -> listener.started(job));
        latest.put(job.id(), running);
        end.doOnSuccess(now -> running.isEnding.set(true)).subscribe();
        Job complete = job.inTurns(() -> new ThreadTurn(place)).until(end);
        (before == null ? Mono.empty() : before.ended.asMono().publishOn(Schedulers.parallel()))
                .then(begin.thenReturn(true).takeUntilOther(end))
                .filter(yes -> !running.isEnding.get())
                .flatMapMany(yes -> group.schedule(complete, firing -> ThreadTurn.run(firing, work.get())))
                .doOnNext(event -> listeners.forEach(listener -> listener.happened(event)))
                .retryWhen(Retry.from(failures -> failures.concatMap(
                        failure -> pause(job, failure).takeUntilOther(end).thenReturn(true))))
                .doOnTerminate(() -> forget(job, running))
                .doFinally(signal -> running.ended.tryEmitEmpty())
                .subscribe();
        return running.ended.asMono();
    }

    private synchronized void forget(Job job, Running running) {
        if (latest.remove(job.id(), running)) {
            listeners.forEach(listener -> listener.ended(job));
        }
    }

    private static Mono<Long> pause(Job job, Retry.RetrySignal retry) {
        LOG.warn(
                "This instance cannot schedule the job '{}', and tries again: {}",
                job.id(),
                retry.failure().toString());
        return Mono.delay(retry.totalRetries() == 0 ? FIRST_PAUSE : MAX_PAUSE);
    }
}
