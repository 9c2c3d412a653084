package io.reactorraft.internal.context;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Counts the nodes of a host that search for their groups. Each asks its peers again when it has news of them, and otherwise
 * after a pause. If a thousand did so at the pace of one,
 * the answers would come too late to count, and no group would be founded. Any thread.
 */
public final class Searches {

    /** Each time that so many more nodes search, their pause grows by that of a single node. */
    static final int AT_FULL_PACE = 10;

    /**
     * Groups that a host bootstraps at a time. A group costs most before it has a leader. With a thousand such groups, the loop would be too
     * busy for any of them to elect one.
     */
    static final int MAX_BOOTSTRAPS = 64;

    private final AtomicInteger count = new AtomicInteger();
    private final Set<Runnable> line = new LinkedHashSet<>();
    private final Set<Runnable> placed = new HashSet<>();

    /** One more node searches, until the result is disposed of. */
    public Disposable begin() {
        count.incrementAndGet();
        return Disposables.composite(count::decrementAndGet);
    }

    /** Whether many nodes search. Each then asks for the first time when it has news, or after a pause. */
    public boolean areMany() {
        return count.get() >= AT_FULL_PACE;
    }

    /** The pause between two questions of a node, if {@code alone} is that of a node that searches alone. */
    public Duration pause(Duration alone) {
        return alone.multipliedBy(1 + count.get() / AT_FULL_PACE);
    }

    /** Runs {@code granted} once the node has a place to bootstrap its group. It keeps the place until the result is disposed of. */
    public Disposable awaitPlace(Runnable granted) {
        synchronized (this) {
            line.add(granted);
        }
        serve();
        return Disposables.composite(() -> {
            synchronized (this) {
                line.remove(granted);
                placed.remove(granted);
            }
            serve();
        });
    }

    private void serve() {
        for (Runnable next = takeNext(); next != null; next = takeNext()) {
            next.run();
        }
    }

    private synchronized @Nullable Runnable takeNext() {
        if (line.isEmpty() || placed.size() >= MAX_BOOTSTRAPS) {
            return null;
        }
        Runnable next = line.iterator().next();
        line.remove(next);
        placed.add(next);
        return next;
    }
}
