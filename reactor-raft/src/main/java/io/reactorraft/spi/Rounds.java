package io.reactorraft.spi;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets many groups share one wake-up. A thread runs the tasks that are ready as one <em>round</em>, and wakes other threads only at the end
 * of that round. The log then finds the appends of all groups for one fsync, and a socket finds their messages for one write.
 *
 * <p>A log or a transport takes part in two ways, and both are optional. It wakes its own threads through {@link #wake}, and it notifies
 * many callers through {@link #run}.
 *
 * <p>Only the wake-up waits, never the work. Put the work into its queue first, and do not mark the thread as woken before the wake-up
 * runs. Then a round delays no work that comes from other threads.
 *
 * <p><b>Threads.</b> Any. Each thread has its own round.
 */
public final class Rounds {

    /** A round begins no further task after this time. So a wake-up waits for at most this time and one task. */
    public static final long MAX_NANOS = 4_000_000;

    private static final ThreadLocal<@Nullable List<Runnable>> WAKE_UPS = new ThreadLocal<>();

    private final LongSupplier nanoTime;
    private final Consumer<Throwable> failed;

    /** {@code failed} is told what a wake-up throws, and must not throw. The other wake-ups still run. */
    public Rounds(LongSupplier nanoTime, Consumer<Throwable> failed) {
        this.nanoTime = nanoTime;
        this.failed = failed;
    }

    /**
     * Runs the wake-up at the end of the calling thread's round, or at once outside a round. A round runs each wake-up once, so pass the
     * same object at each call, one for each thread or queue that you wake.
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
     * Runs one round on the calling thread. The wake-ups also run if a task throws.
     *
     * @param ready how many tasks wait
     * @param next runs the next of those tasks, which must not block
     * @return how many tasks have run: fewer than {@code ready} if the time was over, but then at least one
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
