package io.reactorraft.coordination;

import io.reactorraft.coordination.backend.Backend;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BufferOverflowStrategy;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** The jobs of this process. It ties each {@link JobRunner} to its subscriber and its ownership. Thread-safe. */
final class Jobs {
    /** Events that wait for a subscriber without demand. */
    static final int MAX_EVENTS = 256;

    private final Backend backend;
    private final Owner owner;
    private final Workers workers;
    private final JobThread thread;
    private final JobLeaderships leaderships;
    private final Set<String> ids = new HashSet<>(); // on the job's thread

    Jobs(Backend backend, Owner owner, Leaderships leaderships, Workers workers) {
        this.backend = backend;
        this.owner = owner;
        this.workers = workers;
        this.thread = new JobThread(workers);
        this.leaderships = new JobLeaderships(backend, leaderships, workers, thread);
    }

    /** As {@link Coordination#schedule}. */
    Flux<JobEvent> schedule(Job job, Function<? super Firing, ? extends Publisher<?>> work) {
        return Flux.<JobEvent>create(sink -> {
                    Scheduled scheduled = new Scheduled(job, work, sink);
                    thread.execute(scheduled::start);
                    sink.onDispose(() -> thread.execute(scheduled::dispose));
                })
                .takeUntilOther(backend.ended())
                .onBackpressureBuffer(MAX_EVENTS, BufferOverflowStrategy.DROP_OLDEST)
                .publishOn(workers.signals(), 1);
    }

    /** One subscription. On the job's thread. */
    private final class Scheduled implements JobRunner.Listener {
        private final Job job;
        private final FluxSink<JobEvent> sink;
        private final JobRunner runner;
        private final Disposable.Composite signals = Disposables.composite();
        private boolean isStarted;

        Scheduled(Job job, Function<? super Firing, ? extends Publisher<?>> work, FluxSink<JobEvent> sink) {
            this.job = job;
            this.sink = sink;
            JobLink link = new JobLink(job.id(), backend, workers);
            JobEvents events = new JobEvents(job.id(), sink::next);
            Function<Firing, Publisher<?>> inContext = firing -> Flux.from(work.apply(firing))
                    .contextWrite(inner -> Context.of(sink.contextView()).putAll(inner.readOnly()));
            this.runner = new JobRunner(
                    new JobPlan(job),
                    link,
                    events,
                    thread,
                    () -> new JobRun(owner, workers, link, events, inContext),
                    this);
        }

        void start() {
            if (!ids.add(job.id())) {
                sink.error(new IllegalStateException(
                        "this instance runs a job with the id '" + job.id() + "' already: give each job its own id"));
                return;
            }
            isStarted = true;
            signals.add(Mono.from(job.stopSignal()).then().subscribe(null, this::fail, this::stop));
            Publisher<Boolean> given = job.ownership().given();
            if (given == null) {
                leaderships.add(job.ownership().leadership(), runner);
            } else {
                signals.add(Flux.from(given)
                        .subscribe(owns -> thread.execute(() -> runner.own(owns)), this::fail, this::stop));
            }
            runner.start();
        }

        /** On any thread. */
        private void stop() {
            thread.execute(runner::stop);
        }

        /** On any thread. */
        private void fail(Throwable error) {
            thread.execute(() -> ended(error));
        }

        void dispose() {
            if (isStarted) {
                isStarted = false;
                signals.dispose();
                runner.dispose();
                leaderships.remove(job.ownership().leadership(), runner);
                ids.remove(job.id());
            }
        }

        @Override
        public void betweenRuns() {
            leaderships.spread();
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
