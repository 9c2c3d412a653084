package io.reactorraft.spring.boot.internal.discovery;

import io.reactorraft.DiscoveryStatus;
import io.reactorraft.Leadership;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import reactor.core.publisher.Flux;

/**
 * Estimates whether an instance without a leader will get a group without an operator's help.
 *
 * <p>Discovery by a list has normal periods without a group: the settle time, the first rollout, and the recovery from
 * a lost majority. If health failed during them, the platform could restart the instance or hold the rollout up, and so
 * prevent the group. Health therefore reports that the instance waits while a group is expected, and reports it as out
 * of service once the wait is too long. {@code NodeRunner} asks this class, unless the group meets in a database.
 *
 * <p><b>Threads.</b> Any. The state is guarded by this object's monitor.
 */
public final class GroupOutlook {
    /** The time allowed for one step of a rollout. Kubernetes gives a rollout up after this time without progress. */
    static final Duration ROLLOUT_STEP = Duration.ofMinutes(10);

    /** The time allowed for members to give their group up, and for a process to start again. */
    static final Duration RECOVERY = Duration.ofSeconds(30);

    private final Duration settle;
    private final LongSupplier nanoTime;

    /**
     * The addresses that remain of the first list that named this instance. A rollout makes progress while this set
     * shrinks.
     */
    private final Set<String> firstListed = new HashSet<>();

    /** The start of the present wait: the node's start, the latest gain or loss of a leader, or the latest progress. */
    private long sinceNanos;

    private boolean hasLeader;

    /** Whether a list has lacked this instance. The wait then begins again when a list first names the instance. */
    private boolean wasUnlisted;

    public GroupOutlook(Duration settle, LongSupplier nanoTime) {
        this.settle = settle;
        this.nanoTime = nanoTime;
        this.sinceNanos = nanoTime.getAsLong();
    }

    /** Starts the clock, and follows the node's leadership. Called when the node starts. */
    public synchronized void follow(Flux<Leadership> changes) {
        sinceNanos = nanoTime.getAsLong();
        changes.onErrorComplete().subscribe(this::changed);
    }

    private synchronized void changed(Leadership now) {
        if (hasLeader != (now.leaderId() != null)) {
            hasLeader = !hasLeader;
            sinceNanos = nanoTime.getAsLong();
        }
    }

    /**
     * Returns whether a group can still be expected. Call this only for an instance that does not serve at the moment.
     */
    public synchronized boolean isGroupComing(DiscoveryStatus status) {
        if (!status.readyToServe()) {
            // Health must fail here, or a rollout that relies on health would stop the instances that have the state.
            return false;
        }
        if (hasLeader && status.phase() != DiscoveryStatus.Phase.JOINING) {
            // The leader has only just been lost, and the leadership stream has yet to report that.
            return true;
        }
        if (status.group() != null) {
            // The instance has had a group. Recovery may take three settle times: the list drops the dead instances,
            // the survivors settle, and then an instance that comes back late settles too.
            return isWithin(settle.multipliedBy(3).plus(RECOVERY));
        }
        String own = status.address();
        if (own == null || !status.listed().contains(own)) {
            wasUnlisted = true;
            return isWithin(settle);
        }
        // The instance waits for its first group. In a first rollout, each old instance that leaves the list is
        // progress.
        if (firstListed.isEmpty()) {
            firstListed.addAll(status.listed());
            sinceNanos = wasUnlisted ? nanoTime.getAsLong() : sinceNanos;
        } else if (firstListed.retainAll(status.listed())) {
            sinceNanos = nanoTime.getAsLong();
        }
        return isWithin(settle.plus(ROLLOUT_STEP));
    }

    private boolean isWithin(Duration time) {
        return nanoTime.getAsLong() - sinceNanos < time.toNanos();
    }
}
