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
 * Tells a run that the shutdown has ended from one that has succeeded or failed.
 *
 * @param shutsDown whether the shutdown has begun
 * @param hasInterrupted whether the shutdown has interrupted the calling thread. A method may swallow that, and return half done
 */
public record Interruptions(BooleanSupplier shutsDown, BooleanSupplier hasInterrupted) {
    /** Causes may form a circle. */
    private static final int MAX_CAUSES = 32;

    /** Spring has no getter for it. */
    private static final String WAITS = "waitForTasksToCompleteOnShutdown";

    /**
     * For Spring's schedulers. A pool interrupts its threads when it is destroyed, unless it waits for its tasks. Spring's router does
     * not tell which scheduler it chose, but the name of the thread does.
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
