package io.reactorraft.internal.discovery;

import io.reactorraft.proto.SearchNote;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The time before the present group in which no group ran: every listed instance said, round after round, that it had none.
 *
 * <p><b>Threads.</b> The control queue; {@link #sinceItBegan} on any thread.
 */
public final class GroupGap {
    /** Between two such rounds, and between the last and the group. No group comes and goes in that time. */
    static final Duration MAX_BREAK = Duration.ofSeconds(10);

    private @Nullable Long firstNanos;
    private long lastNanos;
    private boolean isUnbroken;
    private volatile @Nullable Long beganNanos;

    /** A silent address may be a member, or an instance of a program without a node. */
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

    /** The instance bootstraps a group, or joins one. */
    public void end(long nowNanos) {
        beganNanos = isRecent(nowNanos) ? firstNanos : null;
        firstNanos = null;
        isUnbroken = false;
    }

    private boolean isRecent(long nowNanos) {
        return nowNanos - lastNanos <= MAX_BREAK.toNanos();
    }

    /** Empty: this instance has seen no gap. */
    public Optional<Duration> sinceItBegan(long nowNanos) {
        return Optional.ofNullable(beganNanos).map(began -> Duration.ofNanos(nowNanos - began));
    }
}
