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

    /** From so many searching nodes on, their pause grows. */
    static final int AT_FULL_PACE = 10;

    /** For each {@link #AT_FULL_PACE} nodes, the pause grows by so many pauses of a single node. */
    private static final int SLOWDOWN = 4;

    /** The pause after news grows fourfold with each round. After so many rounds it is longer than any usual pause. */
    private static final int EARLY_ROUNDS = 8;

    /**
     * Groups that a host bootstraps at a time. A group costs most before it has a leader. With a thousand such groups, the loop would be too
     * busy for any of them to elect one.
     */
    static final int MAX_BOOTSTRAPS = 256;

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
        return alone.multipliedBy(1 + count.get() / AT_FULL_PACE * SLOWDOWN);
    }

    /** The same after so many rounds since the node had news. The round that the news began may have failed, and no further news need come. */
    public Duration pause(Duration alone, long roundsSinceNews) {
        Duration usual = pause(alone);
        Duration early = alone.multipliedBy((long) SLOWDOWN << (2 * (int) Math.min(roundsSinceNews, EARLY_ROUNDS)));
        return early.compareTo(usual) < 0 ? early : usual;
    }

    /**
     * Whether it is too early for a node to say whom it waits for. A node that searches alone waits for {@code patientRounds}. Among many
     * nodes the pauses are longer, and the quick rounds after news do not count.
     */
    public boolean isEarly(long rounds, long roundsSinceNews, long patientRounds) {
        return areMany() ? Math.min(rounds, roundsSinceNews) < patientRounds / SLOWDOWN : rounds < patientRounds;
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
