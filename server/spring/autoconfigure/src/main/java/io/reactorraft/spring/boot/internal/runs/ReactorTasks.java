package io.reactorraft.spring.boot.internal.runs;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/**
 * Tracks the tasks that the publisher of one job run schedules on Reactor's schedulers. {@code ThreadTurn} needs this
 * for three reasons. First, Reactor throws fatal errors such as {@link OutOfMemoryError} instead of signalling them, so
 * the publisher and its run would never end. Second, a cancel does not end a task that blocks, so a cancelled run has
 * to wait for its tasks. Third, a skipped {@code @LeaderOnly} call in such a task must abort the run.
 *
 * <p>A global hook on Reactor's schedulers wraps every task that a tracked task schedules, and leaves all other tasks
 * unchanged. The class is thread-safe.
 */
public final class ReactorTasks {
    /** The tracker whose task runs on the current thread. */
    private static final ScopedValue<ReactorTasks> CURRENT = ScopedValue.newInstance();

    private static volatile boolean isHooked;

    /** The threads that run a tracked task, each with a future for the end of its outermost task. */
    private final Map<Thread, CompletableFuture<Void>> running = new ConcurrentHashMap<>();

    /** The listener for fatal errors. It is null after {@link #end}. */
    private volatile @Nullable Consumer<Throwable> onFatalError;

    /** The scoped values of each tracked task. */
    private volatile ScopedValue.Carrier scope = ScopedValue.where(CURRENT, this);

    public ReactorTasks(Consumer<Throwable> onFatalError) {
        this.onFatalError = onFatalError;
    }

    /** The hook, which Reactor calls on the thread that schedules the task. */
    private static Runnable follow(Runnable task) {
        ReactorTasks watch = CURRENT.isBound() ? CURRENT.get() : null;
        return watch == null || watch.onFatalError == null ? task : () -> watch.run(task);
    }

    /**
     * Runs the first task on this thread.
     *
     * @param ofRun marks each tracked task as working for the run
     */
    public void start(ScopedValue.Carrier ofRun, Runnable first) {
        if (!isHooked) { // only an application whose jobs have publishers gets the hook
            Schedulers.onScheduleHook(ReactorTasks.class.getName(), ReactorTasks::follow);
            isHooked = true;
        }
        scope = ofRun.where(CURRENT, this);
        run(first);
    }

    /** Runs and tracks the task on this thread. An {@link Error} is reported to the listener, and then rethrown. */
    private void run(Runnable task) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        running.putIfAbsent(Thread.currentThread(), ended);
        try {
            scope.run(task);
        } catch (Error fatal) {
            Consumer<Throwable> listener = onFatalError;
            if (listener != null) {
                listener.accept(fatal);
            }
            throw fatal;
        } finally {
            running.remove(Thread.currentThread(), ended);
            ended.complete(null);
        }
    }

    /** Returns a future for the end of the tracked tasks that are running on other threads at this moment. */
    public CompletableFuture<Void> othersEnded() {
        return CompletableFuture.allOf(running.entrySet().stream()
                .filter(each -> !each.getKey().equals(Thread.currentThread()))
                .map(Map.Entry::getValue)
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Ends the tracking when the run is over. Later tasks are not wrapped, and errors are not reported. */
    public void end() {
        onFatalError = null;
    }
}
