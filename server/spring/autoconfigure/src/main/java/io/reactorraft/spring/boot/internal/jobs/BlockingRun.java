package io.reactorraft.spring.boot.internal.jobs;

import java.lang.reflect.UndeclaredThrowableException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Schedulers;

/** One run of a method that returns no publisher. A cancel keeps the method from beginning, or waits for its end, so the run stays open. */
final class BlockingRun {
    private final ClaimedRun run;
    private final Runnable task;
    private final Runnable whenEnded;
    private final AtomicBoolean isDecided = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Thread thread;

    /** @param whenEnded runs once, also if the method never begins */
    BlockingRun(ClaimedRun run, Runnable task, Runnable whenEnded) {
        this.run = run;
        this.task = task;
        this.whenEnded = whenEnded;
    }

    /** For one subscription. */
    Mono<Void> on(Executor executor) {
        return Mono.create(sink -> {
            sink.onCancel(this::cancel);
            try {
                executor.execute(() -> call(sink));
            } catch (RuntimeException noScheduler) {
                abandon();
                sink.error(noScheduler);
            }
        });
    }

    /** Throws what the method threw, for the error handler of the scheduler. */
    private void call(MonoSink<Void> sink) {
        if (!isDecided.compareAndSet(false, true)) {
            return;
        }
        thread = Thread.currentThread();
        try {
            run.call(() -> {
                task.run();
                return null;
            });
            sink.success();
        } catch (RuntimeException | Error failure) {
            sink.error(MethodRuns.asFailure(
                    failure instanceof UndeclaredThrowableException checked
                            ? Objects.requireNonNullElse(checked.getCause(), checked)
                            : failure));
            throw failure;
        } catch (Exception impossible) {
            sink.error(impossible);
        } finally {
            end();
        }
    }

    private void cancel() {
        if (!abandon() && !Thread.currentThread().equals(thread) && !Schedulers.isInNonBlockingThread()) {
            ended.join();
        }
    }

    private boolean abandon() {
        boolean isInTime = isDecided.compareAndSet(false, true);
        if (isInTime) {
            end();
        }
        return isInTime;
    }

    private void end() {
        ended.complete(null);
        whenEnded.run();
    }
}
