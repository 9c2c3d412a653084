package io.reactorraft.spring.boot.internal.runs;

import java.nio.channels.ClosedByInterruptException;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Tells a run that the shutdown has ended from one that has succeeded or failed.
 *
 * @param shutsDown whether the shutdown has begun
 * @param hasInterrupted whether the shutdown has interrupted the threads of jobs. A method may swallow that, and return half done
 */
public record Interruptions(BooleanSupplier shutsDown, BooleanSupplier hasInterrupted) {
    /** Causes may form a circle. */
    private static final int MAX_CAUSES = 32;

    /** Spring has no getter for it. */
    private static final String WAITS = "waitForTasksToCompleteOnShutdown";

    /** Whether this scheduler lets its tasks end when it is destroyed. */
    public static boolean waitsForTasks(TaskScheduler scheduler) {
        DirectFieldAccessor fields = new DirectFieldAccessor(scheduler);
        return scheduler instanceof ExecutorConfigurationSupport
                && fields.isReadableProperty(WAITS)
                && Boolean.TRUE.equals(fields.getPropertyValue(WAITS));
    }

    /** For a method that has just ended on this thread. */
    public boolean haveHitThisThread() {
        return shutsDown.getAsBoolean() && (Thread.currentThread().isInterrupted() || hasInterrupted.getAsBoolean());
    }

    /** Executors refuse tasks from the first moment of a shutdown. */
    public boolean explain(Throwable thrown) {
        return shutsDown.getAsBoolean()
                && Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .anyMatch(cause -> cause instanceof InterruptedException
                                || cause instanceof ClosedByInterruptException
                                || cause instanceof RejectedExecutionException);
    }
}
