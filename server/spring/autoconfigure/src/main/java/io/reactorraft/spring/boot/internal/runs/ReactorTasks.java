package io.reactorraft.spring.boot.internal.runs;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
    private static final ThreadLocal<ReactorTasks> CURRENT = new ThreadLocal<>();

    private static volatile boolean isHooked;

    /** The threads that run a tracked task, each with a future for the end of its outermost task. */
    private final Map<Thread, CompletableFuture<Void>> running = new ConcurrentHashMap<>();

    /** The listener for fatal errors. It is null after {@link #end}. */
    private volatile @Nullable Consumer<Throwable> onFatalError;

    /** Prepares the thread of each task, and returns the action that undoes that. */
    private volatile Supplier<Runnable> enter = () -> () -> {};

    public ReactorTasks(Consumer<Throwable> onFatalError) {
        this.onFatalError = onFatalError;
    }

    /** The hook, which Reactor calls on the thread that schedules the task. */
    private static Runnable follow(Runnable task) {
        ReactorTasks watch = CURRENT.get();
        return watch == null || watch.onFatalError == null ? task : () -> watch.run(task);
    }

    /**
     * Runs the first task on this thread.
     *
     * @param enterRun marks the thread of each tracked task as working for the run, and returns the action that removes
     *     the mark
     */
    public void start(Supplier<Runnable> enterRun, Runnable first) {
        if (!isHooked) { // only an application whose jobs have publishers gets the hook
            Schedulers.onScheduleHook(ReactorTasks.class.getName(), ReactorTasks::follow);
            isHooked = true;
        }
        enter = enterRun;
        run(first);
    }

    /** Runs and tracks the task on this thread. An {@link Error} is reported to the listener, and then rethrown. */
    private void run(Runnable task) {
        Runnable leaveRun = enter.get();
        Runnable leave = ThreadLocals.enter(CURRENT, this);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        running.putIfAbsent(Thread.currentThread(), ended);
        try {
            task.run();
        } catch (Error fatal) {
            Consumer<Throwable> listener = onFatalError;
            if (listener != null) {
                listener.accept(fatal);
            }
            throw fatal;
        } finally {
            running.remove(Thread.currentThread(), ended);
            ended.complete(null);
            leave.run();
            leaveRun.run();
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
