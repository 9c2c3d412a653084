package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.ManualScheduler;
import io.reactorraft.coordination.ModelGroup;
import io.reactorraft.coordination.ModelMember;
import io.reactorraft.coordination.Wiring;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/** An application with jobs on one member of a {@link JobWorld}. Its wall clock is wrong by a fixed time. */
final class JobInstance {
    private final ModelMember member;
    private final ManualScheduler threads = new ManualScheduler();
    private final SchedulerThread thread = new SchedulerThread(threads);
    private final Sinks.Empty<Void> stop = Sinks.empty();
    private final List<Mono<Void>> jobs = new ArrayList<>();
    private final List<JobEvent> events;
    private final Coordination coordination;
    private long now;
    private boolean standsStill;
    private int pauses;
    private boolean hasCutRunsOff;

    JobInstance(ModelMember member, Duration sessionTime, Duration clockError, long nanos, List<JobEvent> events) {
        this.member = member;
        this.events = events;
        passUntil(nanos);
        Scheduler signals = new WallClock(ModelGroup.BEGIN.plus(clockError));
        this.coordination =
                Wiring.start(member, new Workers(threads, signals, thread.cancels(), () -> now), sessionTime);
    }

    /** The same threads, with a date. */
    private final class WallClock implements Scheduler {
        private final Instant origin;

        WallClock(Instant origin) {
            this.origin = origin;
        }

        @Override
        public long now(TimeUnit unit) {
            return unit.convert(origin.plusNanos(now).toEpochMilli(), TimeUnit.MILLISECONDS);
        }

        @Override
        public Disposable schedule(Runnable task) {
            return threads.schedule(task);
        }

        @Override
        public Worker createWorker() {
            return threads.createWorker();
        }
    }

    String id() {
        return member.id();
    }

    ModelMember member() {
        return member;
    }

    Coordination coordination() {
        return coordination;
    }

    SchedulerThread thread() {
        return thread;
    }

    /** The job ends in order with {@link #stopInOrder}. */
    void schedule(Job job, Function<Firing, Publisher<?>> work) {
        Sinks.Empty<Void> ended = Sinks.empty();
        jobs.add(ended.asMono());
        coordination
                .schedule(job.until(stop.asMono()), work)
                .subscribe(events::add, ended::tryEmitError, ended::tryEmitEmpty);
    }

    /** Whether this member believes that it leads the group, as often as a session is looked at. */
    Flux<Boolean> leads(Duration look) {
        return Flux.interval(Duration.ZERO, look, threads)
                .onBackpressureDrop()
                .map(tick -> member.leads())
                .distinctUntilChanged();
    }

    Mono<Long> delay(Duration time) {
        return Mono.delay(time, threads);
    }

    Scheduler timers() {
        return threads;
    }

    void stopJobs() {
        stop.tryEmitEmpty();
    }

    /** As a shutdown of Spring: the jobs end first, unless that takes too long. */
    void stopInOrder(Duration patience, Runnable then) {
        stopJobs();
        Mono.when(jobs)
                .timeout(patience, Mono.fromRunnable(() -> hasCutRunsOff = true), threads)
                .doOnSuccess(all -> member.stop(then))
                .subscribe();
    }

    /** Whether a stop has lost its patience. */
    boolean hasCutRunsOff() {
        return hasCutRunsOff;
    }

    void passUntil(long nanos) {
        now = nanos;
        threads.setTime(nanos);
        if (!standsStill) {
            threads.runUntil(nanos);
        }
    }

    long nextAt() {
        return standsStill ? Long.MAX_VALUE : threads.nextAt();
    }

    void standStill(boolean still) {
        pauses += still == standsStill ? 0 : 1;
        standsStill = still;
        member.standStill(still);
    }

    /** Changes when a pause begins or ends, and is odd during a pause. */
    int pauses() {
        return pauses;
    }
}
