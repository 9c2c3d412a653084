package io.reactorraft.internal.catchup;

import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.core.Status.ProgressState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells a leader which of its followers answer. Silence counts from the beginning of the leadership.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class FollowerLiveness {
    private final long quietNanos;
    private final Map<String, Long> heardNanos = new HashMap<>();
    private Map<String, PeerProgress> followers = Map.of();

    FollowerLiveness(Duration electionTimeout) {
        this.quietNanos = 2 * electionTimeout.toNanos();
    }

    /** Once a tick. A node that does not lead has no followers. */
    void follow(Map<String, PeerProgress> now, long nowNanos) {
        followers = now;
        heardNanos.keySet().retainAll(now.keySet());
        now.forEach((id, progress) -> {
            if (progress.recentActive() || !heardNanos.containsKey(id)) {
                heardNanos.put(id, nowNanos);
            }
        });
    }

    long silenceNanos(String id, long nowNanos) {
        return nowNanos - heardNanos.getOrDefault(id, nowNanos);
    }

    boolean answers(String id, long nowNanos) {
        return silenceNanos(id, nowNanos) < quietNanos;
    }

    /** Whether this follower votes, and the leader and the voters that take its entries are no majority. */
    boolean isNeededForMajority(String id, long nowNanos) {
        int voters = 1;
        int working = 1;
        for (Map.Entry<String, PeerProgress> each : followers.entrySet()) {
            if (!each.getValue().learner()) {
                voters++;
                working +=
                        each.getValue().state() == ProgressState.REPLICATE && answers(each.getKey(), nowNanos) ? 1 : 0;
            }
        }
        PeerProgress member = followers.get(id);
        return member != null && !member.learner() && working <= voters / 2;
    }
}
