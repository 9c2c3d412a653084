package io.reactorraft.spring.boot.internal.runs;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/**
 * Follows the work of a publisher from task to task on Reactor's schedulers. It catches the errors that Reactor throws and does not
 * signal, such as {@link OutOfMemoryError}: the publisher never ends after such an error. Thread-safe.
 */
public final class ReactorTasks {
    private static final ThreadLocal<ReactorTasks> CURRENT = new ThreadLocal<>();

    private static volatile boolean isHooked;

    private final Map<Thread, CompletableFuture<Void>> running = new ConcurrentHashMap<>();
    private volatile @Nullable Consumer<Throwable> told;

    public ReactorTasks(Consumer<Throwable> told) {
        this.told = told;
    }

    private static Runnable follow(Runnable task) {
        ReactorTasks watch = CURRENT.get();
        return watch == null || watch.told == null ? task : () -> watch.run(task);
    }

    /** Tells of what the task throws, and throws it on. */
    public void run(Runnable task) {
        if (!isHooked) { // only an application whose jobs have publishers gets the hook
            Schedulers.onScheduleHook(ReactorTasks.class.getName(), ReactorTasks::follow);
            isHooked = true;
        }
        ReactorTasks outer = CURRENT.get();
        CURRENT.set(this);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        running.putIfAbsent(Thread.currentThread(), ended);
        try {
            task.run();
        } catch (Error fatal) {
            Consumer<Throwable> listener = told;
            if (listener != null) {
                listener.accept(fatal);
            }
            throw fatal;
        } finally {
            running.remove(Thread.currentThread(), ended);
            ended.complete(null);
            if (outer == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(outer);
            }
        }
    }

    /** Completes once the tasks have ended that run on other threads now. A cancel does not end a task that blocks. */
    public CompletableFuture<Void> othersEnded() {
        return CompletableFuture.allOf(running.entrySet().stream()
                .filter(each -> !each.getKey().equals(Thread.currentThread()))
                .map(Map.Entry::getValue)
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Tasks that outlive the work are no longer followed. */
    public void end() {
        told = null;
    }
}
