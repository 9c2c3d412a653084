package io.reactorraft.internal.catchup;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.core.Status;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.proto.Fitness;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Followers that this leader cannot bring up to date, though they answer it. An alarm names them, and why.
 *
 * <p>A snapshot that was sent in vain would fail again in the same way. So each failure doubles the pause before the next attempt.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class LaggingFollowers {

    /** Snapshots in a row that came to nothing, and so raise the alarm. */
    static final int FAILURES = 3;

    /** The pause is two to this power election timeouts at most. */
    static final int MAX_DOUBLINGS = 6;

    /** A follower that lacks entries and takes none for so long is stuck. */
    static final Duration STUCK = Duration.ofSeconds(30);

    /** One that takes entries, but never all that were there a moment before, is too slow after this time. */
    static final Duration TOO_SLOW = Duration.ofMinutes(10);

    private final NodeContext node;
    private final Map<String, Follower> followers = new HashMap<>();

    private static final class Follower {
        private int failures;
        private long failedNanos;
        private String cause = ""; // empty: nobody said
        private ByteString run = ByteString.EMPTY; // the start of its process that the failures belong to
        private long arrived; // the snapshot that it has, and has yet to load; 0: none
        private long match = -1;
        private long movedNanos;
        private long aim; // the end of the leader's log when it had last caught up
        private long aimedNanos;
        private long seenNanos;
        private boolean wasTried; // a snapshot has ended since it last kept up
        private boolean isLeadersFault;

        void failed(String why, long nowNanos) {
            failures++;
            failedNanos = nowNanos;
            cause = why;
            wasTried = true;
            isLeadersFault = false;
        }

        void sees(
                Status.PeerProgress progress,
                long end,
                boolean isBusy,
                OutgoingSnapshot.@Nullable Step step,
                long nowNanos) {
            // Waiting for other groups is no fault, and the first copy of a large store may take hours.
            if (match >= 0
                    && (step == OutgoingSnapshot.Step.WAITING
                            || (step == OutgoingSnapshot.Step.SENDING && !wasTried))) {
                aimedNanos += nowNanos - seenNanos;
            }
            seenNanos = nowNanos;
            if (progress.match() != match || isBusy) {
                movedNanos = nowNanos;
            }
            match = progress.match();
            if (progress.state() == Status.ProgressState.REPLICATE) {
                failures = match >= aim ? 0 : failures;
                wasTried &= match < aim;
                arrived = 0;
            }
            if (match >= aim) {
                movedNanos = nowNanos;
                aim = end;
                aimedNanos = nowNanos;
            }
        }

        String advice() {
            return isLeadersFault && failures >= FAILURES
                    ? "Free room on the leader's disk, or write less until the member has caught up"
                    : "Look at its alarms, its disk and its log";
        }

        @Nullable
        String trouble(long nowNanos) {
            if (failures >= FAILURES && !cause.isEmpty()) {
                return "does not get the snapshot that it needs (" + cause + ")";
            }
            if (nowNanos - movedNanos > STUCK.toNanos()) {
                return "answers, but has taken nothing for more than " + STUCK;
            }
            return nowNanos - aimedNanos > TOO_SLOW.toNanos() ? "has not caught up for more than " + TOO_SLOW : null;
        }
    }

    LaggingFollowers(NodeContext node) {
        this.node = node;
    }

    /** Whether a snapshot may be sent now. Else the latest ones were sent in vain, and it has to wait. */
    boolean mayTry(String peer, long nowNanos) {
        Follower known = followers.get(peer);
        if (known == null) {
            return true;
        }
        long pause = known.failures < 2
                ? 0
                : node.config().electionTimeout().toNanos() << Math.min(known.failures - 2, MAX_DOUBLINGS);
        return nowNanos - known.failedNanos >= pause || !run(peer).equals(known.run); // it may have a larger disk now
    }

    /** The follower did not get the snapshot. */
    void failed(String peer, String why, long nowNanos) {
        Follower known = followers.computeIfAbsent(peer, first -> new Follower());
        known.failed(why, nowNanos);
        known.run = run(peer);
    }

    /** This leader has too little room for the follower's catch-up. That is no chance, so the alarm comes at once. */
    void lacksRoom(String peer, String why, long nowNanos) {
        Follower known = followers.computeIfAbsent(peer, first -> new Follower());
        known.failures = Math.max(known.failures, FAILURES - 1);
        failed(peer, why, nowNanos);
        known.isLeadersFault = true;
    }

    /** The follower needs a snapshot although one has arrived. If it has not even loaded that one, the attempt was in vain. */
    void needsAnother(String peer, long nowNanos) {
        Follower known = followers.get(peer);
        if (known != null && known.arrived > 0) {
            known.arrived = 0;
            known.failed("", nowNanos);
        }
    }

    /** The follower has the snapshot, and is told to load it. */
    void arrived(String peer, long index) {
        Follower known = followers.computeIfAbsent(peer, first -> new Follower());
        known.arrived = index;
        known.wasTried = true;
        known.run = run(peer);
    }

    /** A member that restores may have no room for entries until it is done. */
    boolean isRestoring(String peer) {
        return standing(peer).getFitness() == Fitness.RESTORES;
    }

    private ByteString run(String peer) {
        return standing(peer).getRunId();
    }

    private Standing standing(String peer) {
        PeerStatus status = node.peerStatus(peer);
        return status == null || status.standing() == null ? Standing.getDefaultInstance() : status.standing();
    }

    /** This node does not lead any more. */
    void forget() {
        followers.clear();
    }

    /**
     * Once in an election timeout, on a leader: which followers it cannot bring up to date.
     *
     * @param end of this leader's log: without a majority nothing more is committed
     * @param isThere whether a follower answers; the status shows those that do not
     * @param isBusy whether a snapshot is on its way to it, or is being taken for it
     * @param steps the step of its copy, if that is in line or has a place
     */
    List<Alarm> survey(
            Map<String, Status.PeerProgress> progress,
            long end,
            Predicate<String> isThere,
            Predicate<String> isBusy,
            Function<String, OutgoingSnapshot.@Nullable Step> steps,
            long nowNanos) {
        followers.keySet().retainAll(progress.keySet());
        List<Alarm> alarms = new ArrayList<>();
        progress.forEach((id, seen) -> {
            if (id.equals(node.settings().id())) {
                return;
            }
            Follower follower = followers.computeIfAbsent(id, first -> new Follower());
            follower.sees(seen, end, isBusy.test(id), steps.apply(id), nowNanos);
            if (!isThere.test(id)) {
                follower.aim = 0; // it begins anew once it is back
                follower.movedNanos = nowNanos;
                return;
            }
            String trouble = follower.trouble(nowNanos);
            if (trouble != null) {
                alarms.add(new Alarm(
                        Alarm.Kind.MEMBER_BEHIND,
                        "cannot bring " + id + " up to date: it " + trouble + ". It is at index " + seen.match()
                                + " of " + end + ". " + follower.advice()));
            }
        });
        return alarms;
    }
}
