package io.reactorraft.internal.groupstore;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The time in which one of two voters may break a tie. After a failover to an asynchronous standby, the record may lack
 * the write by which the other voter has won. So the record alone cannot tell this voter that it is the first.
 *
 * <p>The window opens at a moment at which the other voter had certainly not won, and is shorter than a failover. If the
 * store confirms a write within the window, then any earlier win went to the same primary, and the compare-and-set has
 * seen that win.
 *
 * <p>A round trip to the other voter opens the window. A confirmed write of the record or of a row extends an open window. A read
 * extends nothing, because a standby answers reads before its promotion.
 *
 * <p><b>Threads.</b> Any.
 */
public final class FailoverWindow {

    /**
     * The window lasts for the election timeout, in which a follower notices its silent leader, plus this time. The
     * margin covers the age of the last round trip, and the calls to the store.
     */
    private static final Duration MARGIN = Duration.ofSeconds(3);

    private final StoreContext context;
    private final Duration length;
    private final AtomicReference<@Nullable Moment> opened = new AtomicReference<>();

    /** A time by both clocks. The monotonic clock stands still while a machine sleeps. */
    record Moment(long nanos, long millis) {}

    FailoverWindow(StoreContext context) {
        this.context = context;
        this.length = context.config().electionTimeout().plus(MARGIN);
    }

    Duration length() {
        return length;
    }

    /** Returns the present moment. A caller takes it before its request, since the answer may wait for any time. */
    Moment now() {
        return new Moment(context.nanoTime(), context.millis());
    }

    /** Notes that the other voter has confirmed a request of this moment, and had not asked to continue alone. */
    void open(Moment requested) {
        opened.updateAndGet(known -> known == null || requested.nanos - known.nanos >= 0 ? requested : known);
    }

    /** Notes that the store has confirmed a write of this moment. After the window, a failover may have come between. */
    void extend(Moment sent) {
        if (isOpen()) {
            open(sent);
        }
    }

    /** Ends the window, because the store has shown that it has lost writes. */
    void close() {
        opened.set(null);
    }

    public boolean isOpen() {
        return isYoungerThan(length);
    }

    boolean isYoungerThan(Duration age) {
        Moment since = opened.get();
        return since != null
                && context.since(since.nanos).compareTo(age) < 0
                && context.millis() - since.millis < age.toMillis();
    }
}
