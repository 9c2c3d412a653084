package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.lock.Leaderships;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.threads.Workers;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BufferOverflowStrategy;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * The entry point of this package, which implements {@code Coordination.schedule}. For each subscription it creates a
 * {@link JobRunner}, feeds the runner the job's signals of ownership, readiness and stop, and passes the job's events
 * to the subscriber. It also holds the parts that all jobs of this process share. Thread-safe.
 */
public final class Jobs {
    /** How many events wait for a slow subscriber. The oldest are then dropped, so that no run is held up. */
    static final int MAX_EVENTS = 256;

    private final Backend backend;
    private final LockOwner owner;
    private final Workers workers;
    private final JobThread thread;
    private final JobBalancer balancer;
    private final JobCommands commands;
    private final JobChanges changes;
    private final Mono<Void> ended;
    private final LateOutcomes lateOutcomes;

    /** The ids of the scheduled jobs, by which a duplicate is refused. Used only on the {@link JobThread}. */
    private final Set<String> ids = new HashSet<>();

    public Jobs(Backend backend, LockOwner owner, Leaderships leaderships, Workers workers) {
        this.backend = backend;
        this.owner = owner;
        this.workers = workers;
        this.thread = new JobThread(workers);
        this.balancer = new JobBalancer(backend, leaderships, workers, thread);
        this.commands = new JobCommands(backend, workers);
        this.changes = new JobChanges(backend, thread);
        this.ended = Mono.defer(backend::ended).cache();
        this.lateOutcomes = new LateOutcomes(owner, workers, ended, LateOutcomes.MAX_KEPT);
    }

    public JobCommands commands() {
        return commands;
    }

    /** Completes once no job waits for an outcome that this process has kept. */
    public Mono<Void> lateOutcomesSent() {
        return lateOutcomes.allSent();
    }

    /** Schedules the job on this instance for as long as the result is subscribed to. */
    public Flux<JobEvent> schedule(JobSpec job, Function<? super Firing, ? extends Publisher<?>> work) {
        return Flux.<JobEvent>create(sink -> {
                    Scheduled scheduled = new Scheduled(job, work, sink);
                    thread.execute(scheduled::start);
                    sink.onDispose(() -> thread.execute(scheduled::dispose));
                })
                .takeUntilOther(ended)
                .onBackpressureBuffer(MAX_EVENTS, BufferOverflowStrategy.DROP_OLDEST)
                .publishOn(workers.signals(), 1);
    }

    /** One subscription to a job. Used only on the {@link JobThread}, unless a method says otherwise. */
    private final class Scheduled implements JobRunner.Listener {
        private final JobSpec job;
        private final FluxSink<JobEvent> sink;
        private final JobRunner runner;
        private final Disposable.Composite signals = Disposables.composite();
        private final Supplier<JobRun> runs;
        private boolean isStarted;

        Scheduled(JobSpec job, Function<? super Firing, ? extends Publisher<?>> work, FluxSink<JobEvent> sink) {
            this.job = job;
            this.sink = sink;
            JobLink link = new JobLink(job.id(), backend, commands, changes, lateOutcomes, workers);
            JobEvents events = new JobEvents(job.id(), sink::next);
            Function<Firing, Publisher<?>> inContext = firing -> Flux.from(work.apply(firing))
                    .contextWrite(inner -> Context.of(sink.contextView()).putAll(inner.readOnly()));
            JobPlan plan = new JobPlan(job);
            this.runs = () -> new JobRun(plan, owner, workers, link, events, inContext);
            this.runner = new JobRunner(plan, link, events, thread, new JobPast(backend, workers), this);
        }

        void start() {
            if (!ids.add(job.id())) {
                sink.error(new IllegalStateException(
                        "this instance runs a job with the id '" + job.id() + "' already: give each job its own id"));
                return;
            }
            isStarted = true;
            signals.add(Mono.from(job.stop()).then().subscribe(null, this::fail, this::stop));
            Publisher<Boolean> given = job.owns();
            signals.add(Flux.from(job.ready()).subscribe(now -> thread.execute(() -> ready(now)), this::fail));
            if (given != null) {
                signals.add(Flux.from(given)
                        .subscribe(owns -> thread.execute(() -> runner.own(owns)), this::fail, this::stop));
            }
            runner.start();
        }

        private void ready(boolean now) {
            runner.ready(now);
            updateCampaign();
        }

        private void updateCampaign() {
            if (isStarted && job.owns() == null) {
                balancer.update(job.leadership(), runner);
            }
        }

        @Override
        public JobRun newRun() {
            return runs.get();
        }

        /** Ends the job after its open run. Any thread may call this. */
        private void stop() {
            thread.execute(runner::stop);
        }

        /** Ends the job at once with an error. Any thread may call this. */
        private void fail(Throwable error) {
            thread.execute(() -> ended(error));
        }

        void dispose() {
            if (isStarted) {
                isStarted = false;
                signals.dispose();
                runner.dispose();
                balancer.remove(job.leadership(), runner);
                ids.remove(job.id());
            }
        }

        @Override
        public void betweenRuns() {
            updateCampaign();
            balancer.spread();
        }

        @Override
        public void ended(@Nullable Throwable error) {
            dispose();
            if (error == null) {
                sink.complete();
            } else {
                sink.error(error);
            }
        }
    }
}
