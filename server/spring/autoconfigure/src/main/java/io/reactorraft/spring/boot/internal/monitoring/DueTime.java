package io.reactorraft.spring.boot.internal.monitoring;

import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobStatus;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the time since which one job has been overdue. While the group does not answer, the last known firing counts
 * as not begun.
 */
final class DueTime {
    /** The clocks of the instances may differ by less. */
    private static final Duration AHEAD = Duration.ofSeconds(30);

    private final Job job;
    private @Nullable Instant firing;
    private @Nullable Instant stuckSince;
    private boolean isUnlisted = true;

    DueTime(Job job, Instant now) {
        this.job = job;
        this.firing = job.schedule().next(now);
    }

    void listed(JobStatus status, Instant now) {
        isUnlisted = false;
        JobStatus.Run open = status.openRun();
        Instant next = status.nextFiring();
        Instant limit =
                open == null ? null : job.timeout().map(open.began()::plus).orElse(null);
        if (open != null && next == null && limit == null) {
            next = job.schedule().next(open.began()); // a fixed delay has no next firing during a run
        }
        firing = earlier(status.paused() ? null : next, limit);
        stuckSince = status.runRequested() || isAhead(status, now) ? earlier(stuckSince, now) : null;
    }

    /** A clock was ahead, and the firings until then are used up. An initial delay may have any length. */
    private boolean isAhead(JobStatus status, Instant now) {
        Instant next = status.nextFiring();
        Instant latest = job.schedule().next(now.plus(AHEAD));
        boolean mayBeDelayed = job.schedule().isInterval()
                && (status.lastRun() == null || status.lastRun().manual());
        return !status.paused()
                && !mayBeDelayed
                && next != null
                && latest != null
                && next.isAfter(latest)
                && status.schedule().equals(job.schedule().description());
    }

    /** @param mayRun whether the job may run all the same: the group has no memory yet, or its list is incomplete */
    void unlisted(boolean mayRun, Instant now) {
        if (mayRun || !isUnlisted) {
            firing = job.schedule().next(now);
        }
        stuckSince = null;
        isUnlisted = true;
    }

    double overdueSeconds(Instant now) {
        Instant due = earlier(firing, stuckSince);
        return due == null || due.isAfter(now) ? 0 : Duration.between(due, now).toMillis() / 1000.0;
    }

    private static @Nullable Instant earlier(@Nullable Instant one, @Nullable Instant other) {
        return one == null || (other != null && other.isBefore(one)) ? other : one;
    }
}
