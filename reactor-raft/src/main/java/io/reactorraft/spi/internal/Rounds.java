package io.reactorraft.spi.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches the thread wake-ups of many groups. A thread runs its ready tasks as one <em>round</em>, and wakes other
 * threads only at the end of the round. The log can then cover the appends of all groups with one fsync, and a socket
 * can send their messages in one write.
 *
 * <p>A log or a transport can optionally use {@link #wake} to wake its own threads, and {@link #run} to notify many
 * callers.
 *
 * <p>Defer only the wake-up, never the work. Queue the work first, and do not mark the thread as woken until the
 * wake-up runs. A round then never delays work that comes from other threads.
 *
 * <p>This class may be used on any thread. Each thread has its own round.
 */
public final class Rounds {

    /** The time after which a round (one batch of tasks) starts no more tasks. A wake-up is delayed by at most this time plus one task. */
    public static final long MAX_NANOS = 4_000_000;

    private static final ThreadLocal<@Nullable List<Runnable>> WAKE_UPS = new ThreadLocal<>();

    private final LongSupplier nanoTime;
    private final Consumer<Throwable> failed;

    /** Creates a runner of task batches. A wake-up's exception goes to {@code failed}, which must not throw. The others still run. */
    public Rounds(LongSupplier nanoTime, Consumer<Throwable> failed) {
        this.nanoTime = nanoTime;
        this.failed = failed;
    }

    /**
     * Runs the wake-up at the end of the calling thread's current batch of tasks (its round), or immediately outside a round. A round runs
     * each wake-up object only once, so reuse one object for each thread or queue that you wake.
     */
    public static void wake(Runnable wakeUp) {
        List<Runnable> wakeUps = WAKE_UPS.get();
        if (wakeUps == null) {
            wakeUp.run();
        } else if (!wakeUps.contains(wakeUp)) {
            wakeUps.add(wakeUp);
        }
    }

    /**
     * Runs one batch of tasks on the calling thread, and then the wake-ups that they passed to {@link #wake}. The wake-ups run even if a
     * task throws.
     *
     * @param ready the number of waiting tasks
     * @param next runs the next task, which must not block
     * @return the number of tasks that ran. If time ran out, this is less than {@code ready} but at least one
     */
    public int run(int ready, Runnable next) {
        List<Runnable> outer = WAKE_UPS.get();
        List<Runnable> wakeUps = new ArrayList<>();
        long begun = ready > 1 ? nanoTime.getAsLong() : 0;
        int ran = 0;
        WAKE_UPS.set(wakeUps);
        try {
            while (ran < ready && (ran == 0 || nanoTime.getAsLong() - begun < MAX_NANOS)) {
                next.run();
                ran++;
            }
        } finally {
            WAKE_UPS.set(outer);
            wakeUps.forEach(this::wakeNow);
        }
        return ran;
    }

    private void wakeNow(Runnable wakeUp) {
        try {
            wakeUp.run();
        } catch (Throwable thrown) {
            failed.accept(thrown);
        }
    }
}
