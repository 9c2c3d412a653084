package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.JobTurn;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Scannable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/** The one thread on which all jobs of a {@link JobInstance} run, as that of Spring Boot's scheduler. In virtual time. */
final class SchedulerThread {
    private final Scheduler threads;
    private final Set<Turn> waiting = new LinkedHashSet<>();
    private @Nullable Turn current;

    /** What ends a method before its time. */
    enum Ends {
        AT_A_CANCEL,
        AT_AN_INTERRUPT,
        ONLY_BY_ITSELF
    }

    SchedulerThread(Scheduler threads) {
        this.threads = threads;
    }

    JobTurn newTurn() {
        return new Turn();
    }

    /** The work of a job that runs in turns. */
    static Mono<Void> call(Mono<?> method, Ends ends) {
        return Mono.create(sink -> ((Turn) sink.contextView().get(JobTurn.class)).call(method, ends, sink));
    }

    /** Work that waits for the thread by itself. */
    Mono<Void> queue(Mono<?> method) {
        return Mono.using(this::newTurn, turn -> turn.begin().then(method).then(), JobTurn::end);
    }

    /** Whether this method keeps the thread. */
    boolean isIn(Mono<?> method) {
        return current != null && method.equals(current.method);
    }

    /** For {@code Workers.cancels}. A cancel that would block is put off until it would return. */
    Scheduler cancels() {
        return new Scheduler() {
            @Override
            public Disposable schedule(Runnable task) {
                return threads.schedule(() -> {
                    if (current != null && current.blocks(task)) {
                        current.blockedCancel = task;
                    } else {
                        task.run();
                    }
                });
            }

            @Override
            public Worker createWorker() {
                return threads.createWorker();
            }
        };
    }

    private void serveNext() {
        if (current == null && !waiting.isEmpty()) {
            Turn next = waiting.iterator().next();
            waiting.remove(next);
            current = next;
            next.begun.tryEmitValue(true);
        }
    }

    private final class Turn implements JobTurn {
        private final Sinks.One<Boolean> begun = Sinks.one();
        private final Sinks.Empty<Void> interrupted = Sinks.empty();
        private Ends ends = Ends.AT_A_CANCEL;
        private @Nullable Mono<?> method;
        private @Nullable MonoSink<Void> caller;
        private Runnable blockedCancel = () -> {};
        private Optional<Throwable> error = Optional.of(new CancellationException());

        @Override
        public Mono<Boolean> begin() {
            waiting.add(this);
            threads.schedule(SchedulerThread.this::serveNext);
            return begun.asMono();
        }

        void call(Mono<?> called, Ends how, MonoSink<Void> sink) {
            if (!equals(current)) {
                sink.error(new AssertionError("a method is called out of its turn"));
                return;
            }
            method = called;
            ends = how;
            caller = sink;
            Disposable running = Mono.firstWithSignal(called.then(), interrupted.asMono())
                    .doOnSuccess(done -> error = Optional.empty())
                    .doOnError(thrown -> error = Optional.of(thrown))
                    .doOnTerminate(this::end)
                    .doOnCancel(this::end)
                    .subscribe(null, sink::error, sink::success);
            if (how == Ends.AT_A_CANCEL) {
                sink.onCancel(running);
            }
        }

        /** The task of {@code cancelOn} is one of the method's subscribers. */
        boolean blocks(Object task) {
            return ends != Ends.AT_A_CANCEL && Scannable.from(caller).actuals().anyMatch(task::equals);
        }

        @Override
        public void interrupt() {
            if (ends == Ends.AT_AN_INTERRUPT) {
                interrupted.tryEmitError(new InterruptedException());
            }
        }

        @Override
        public Optional<Throwable> errorAfterCancel() {
            return error;
        }

        /** If the method goes on, a stand-in serves the other turns. */
        @Override
        public void end() {
            waiting.remove(this);
            if (equals(current)) {
                current = null;
                threads.schedule(SchedulerThread.this::serveNext);
                blockedCancel.run();
            }
        }
    }
}
