package io.reactorraft.internal.discovery;

import io.reactorraft.proto.SearchNote;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Measures since when no other group than the present group can have run. The gap is the time before the bootstrap in
 * which every listed instance answered, round after round, that it had no group.
 *
 * <p>Jobs need this through {@code SelfManagedGroup.onlyGroupFor}. A new group may not know which firings an earlier
 * group has run. But no group can have run a firing that was due during the gap, so the new group can make that firing
 * up without running it twice. Only {@code JoinOrBootstrap} reports rounds.
 *
 * <p><b>Threads.</b> The control queue. {@link #sinceItBegan} may be called on any thread.
 */
public final class OnlyGroupTimer {
    /**
     * The longest time between two rounds of a gap, and between the gap's last round and the group. No group is assumed
     * to begin and end unnoticed within this time.
     */
    static final Duration MAX_BREAK = Duration.ofSeconds(10);

    /** The time of the first round in the latest series of rounds that showed that no group runs. */
    private @Nullable Long firstNanos;

    /** The time of the last round in that series. */
    private long lastNanos;

    /** Whether the most recent round belongs to that series, so that the next round can continue the series. */
    private boolean isUnbroken;

    /** The start of the gap before the present group. Null during a search, and if no gap was seen. */
    private volatile @Nullable Long beganNanos;

    /**
     * Records a round of the search. A silent address breaks the gap, because a member may run there, or an older
     * version of the application that has no node.
     */
    public void round(boolean isListed, List<Answer> answers, long nowNanos) {
        beganNanos = null;
        boolean continues = isUnbroken && isRecent(nowNanos);
        isUnbroken = isListed
                && answers.stream()
                        .allMatch(each -> each.is(SearchNote.Phase.NOT_YET) || each.is(SearchNote.Phase.SEARCHES));
        if (isUnbroken) {
            firstNanos = continues ? firstNanos : Long.valueOf(nowNanos);
            lastNanos = nowNanos;
        }
    }

    /** Ends the gap, because the instance bootstraps or joins a group. */
    public void end(long nowNanos) {
        // The series need not be unbroken here: the round in which an instance finds the new group always breaks it.
        beganNanos = isRecent(nowNanos) ? firstNanos : null;
        firstNanos = null;
        isUnbroken = false;
    }

    private boolean isRecent(long nowNanos) {
        return nowNanos - lastNanos <= MAX_BREAK.toNanos();
    }

    /** Returns the time since the gap began, or empty if this instance saw no gap before its present group. */
    public Optional<Duration> sinceItBegan(long nowNanos) {
        return Optional.ofNullable(beganNanos).map(began -> Duration.ofNanos(nowNanos - began));
    }
}
