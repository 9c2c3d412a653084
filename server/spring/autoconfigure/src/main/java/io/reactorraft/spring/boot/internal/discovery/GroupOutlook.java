package io.reactorraft.spring.boot.internal.discovery;

import io.reactorraft.DiscoveryStatus;
import io.reactorraft.Leadership;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import reactor.core.publisher.Flux;

/**
 * Whether an instance without a leader will get a group without an operator. A platform that restarted the instance meanwhile, or kept
 * its rollout waiting, would prevent just that. Thread-safe.
 */
public final class GroupOutlook {
    /** Kubernetes gives a rollout up after so long without progress. */
    static final Duration ROLLOUT_STEP = Duration.ofMinutes(10);

    /** For members to give their group up, and for a process to start again. */
    static final Duration RECOVERY = Duration.ofSeconds(30);

    private final Duration settle;
    private final LongSupplier nanoTime;

    /** What is left of the first list that was seen. A rollout makes progress while this shrinks. */
    private final Set<String> firstListed = new HashSet<>();

    private long sinceNanos;
    private boolean hasLeader;
    private boolean wasUnlisted;

    public GroupOutlook(Duration settle, LongSupplier nanoTime) {
        this.settle = settle;
        this.nanoTime = nanoTime;
        this.sinceNanos = nanoTime.getAsLong();
    }

    /** The node opens. */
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

    /** For an instance that does not serve at the moment. */
    public synchronized boolean isGroupComing(DiscoveryStatus status) {
        if (!status.readyToServe()) {
            return false; // a rollout that goes by the health must not stop those that have the state
        }
        if (hasLeader && status.phase() != DiscoveryStatus.Phase.JOINING) {
            return true; // the news of the loss is on its way
        }
        if (status.group() != null) {
            // The list has to drop the dead, the survivors settle, and so does an instance that comes back late.
            return isWithin(settle.multipliedBy(3).plus(RECOVERY));
        }
        String own = status.address();
        if (own == null || !status.listed().contains(own)) {
            wasUnlisted = true;
            return isWithin(settle);
        }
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
