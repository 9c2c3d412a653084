package io.reactorraft.spring.boot.internal.runs;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/**
 * Catches the errors that Reactor throws and does not signal, such as {@link OutOfMemoryError} and {@link NoClassDefFoundError}. Its
 * publisher never ends after such an error. The watch follows the work from task to task on Reactor's schedulers. Thread-safe.
 */
public final class FatalErrors {
    private static final ThreadLocal<FatalErrors> CURRENT = new ThreadLocal<>();

    static {
        Schedulers.onScheduleHook(FatalErrors.class.getName(), FatalErrors::follow);
    }

    private volatile @Nullable Consumer<Throwable> told;

    public FatalErrors(Consumer<Throwable> told) {
        this.told = told;
    }

    private static Runnable follow(Runnable task) {
        FatalErrors watch = CURRENT.get();
        return watch == null || watch.told == null ? task : () -> watch.run(task);
    }

    /** Tells of what the task throws, and throws it on. */
    public void run(Runnable task) {
        FatalErrors outer = CURRENT.get();
        CURRENT.set(this);
        try {
            task.run();
        } catch (Error fatal) {
            Consumer<Throwable> listener = told;
            if (listener != null) {
                listener.accept(fatal);
            }
            throw fatal;
        } finally {
            if (outer == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(outer);
            }
        }
    }

    /** Tasks that outlive the work are no longer followed. */
    public void end() {
        told = null;
    }
}
