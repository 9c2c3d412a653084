package io.reactorraft.spring.boot.internal.runs;

import java.nio.channels.ClosedByInterruptException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Detects that the application's shutdown has broken off a run of a job. An interrupted method may throw, or may return
 * with its work half done. Without this check, the group would record such a run as failed or as succeeded.
 * {@code ThreadTurn} makes the check when the work ends.
 *
 * @param shutsDown whether the shutdown has begun
 * @param hasInterrupted whether the shutdown has interrupted the calling thread. The thread's own flag is not enough,
 *     because a method may swallow the interrupt
 */
public record Interruptions(BooleanSupplier shutsDown, BooleanSupplier hasInterrupted) {
    /** Bounds the search through the causes of an exception, which may form a cycle. */
    private static final int MAX_CAUSES = 32;

    /**
     * The field that says whether a pool waits for its tasks. It is read by reflection, because Spring has no getter.
     */
    private static final String WAITS = "waitForTasksToCompleteOnShutdown";

    /**
     * Creates the check for Spring's schedulers. A pool interrupts its threads when it is destroyed, unless it waits
     * for its tasks. Spring's router does not reveal which scheduler it chose, so the pool is recognised by the name of
     * the thread.
     */
    public static Interruptions of(
            Stream<TaskScheduler> schedulers, BooleanSupplier shutsDown, BooleanSupplier destroysBeans) {
        List<String> prefixes = schedulers
                .filter(Interruptions::interrupts)
                .map(pool -> ((ExecutorConfigurationSupport) pool).getThreadNamePrefix())
                .toList();
        return new Interruptions(
                shutsDown,
                () -> destroysBeans.getAsBoolean()
                        && prefixes.stream().anyMatch(Thread.currentThread().getName()::startsWith));
    }

    private static boolean interrupts(TaskScheduler scheduler) {
        DirectFieldAccessor fields = new DirectFieldAccessor(scheduler);
        return scheduler instanceof ExecutorConfigurationSupport
                && fields.isReadableProperty(WAITS)
                && Boolean.FALSE.equals(fields.getPropertyValue(WAITS));
    }

    /**
     * Returns whether the shutdown has interrupted this thread. Call it on the thread on which the method has just
     * ended.
     */
    public boolean haveHitThisThread() {
        return shutsDown.getAsBoolean() && (Thread.currentThread().isInterrupted() || hasInterrupted.getAsBoolean());
    }

    /**
     * Returns whether the shutdown explains the exception. A rejected task counts like an interrupt, because executors
     * refuse tasks from the first moment of a shutdown.
     */
    public boolean explain(Throwable thrown) {
        return shutsDown.getAsBoolean()
                && Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .anyMatch(cause -> cause instanceof InterruptedException
                                || cause instanceof ClosedByInterruptException
                                || cause instanceof RejectedExecutionException);
    }
}
