package io.reactorraft.coordination.internal.job;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.backend.Candidate;
import io.reactorraft.coordination.internal.lock.Leaderships;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Query;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/**
 * Campaigns for the named leaderships of this process's jobs, and releases them between two runs for either of two
 * reasons. The jobs may no longer be ready, as when {@code JobPlacement} has found an instance with more of them. Or
 * the leaderships may be spread unevenly, since the instance that starts first gets them all. The balancer tells each
 * {@link JobRunner} whether this process leads.
 *
 * <p>A leadership is <em>surplus</em> if an instance that waits for it has at least two leaderships fewer. The balancer
 * gives a surplus leadership up between two runs. The group grants it to the instance with the fewest, so each move
 * makes the spread more even, and the moves come to an end. Only one leadership moves at a time, or this process would
 * give away too many. Used only on the {@link JobThread}.
 */
final class JobBalancer {
    /** The pause after a move, in which the group applies that move before the next move is considered. */
    private static final Duration MOVE_PAUSE = Duration.ofMillis(250);

    /**
     * With more unwatched leaderships than this, moves have only the short pause. One move too many does no harm then,
     * and the long pauses would add up to minutes.
     */
    private static final int MANY = 64;

    private static final Duration SHORT_PAUSE = Duration.ofMillis(10);

    /** How often a busy surplus leadership is checked again, and how often the watches rotate. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /**
     * How many leaderships are watched for a surplus at a time. The number is limited because each change of any
     * leadership costs one read for each watch.
     */
    static final int MAX_WATCHED = 16;

    private static final Logger LOG = LoggerFactory.getLogger(JobBalancer.class);

    private final Backend backend;
    private final Leaderships leaderships;
    private final Workers workers;
    private final JobThread thread;
    private final Map<String, JobLeadership> byName = new LinkedHashMap<>();
    private final Disposable.Swap nextPoll = Disposables.swap();
    private final Map<JobLeadership, Disposable> watched = new LinkedHashMap<>();

    /** The leaderships that this process holds and does not watch, in the order in which they get a watch. */
    private final Set<JobLeadership> unwatched = new LinkedHashSet<>();

    private boolean isRotationScheduled;
    private boolean isMoving;

    /** One named leadership for which this process campaigns, with the jobs that run under it. */
    private final class JobLeadership {
        private final String name;
        private final Set<JobRunner> jobs = new LinkedHashSet<>();
        private final Candidate candidate;

        /** The fencing token of the present grant, or 0 if this process does not lead. */
        private long fence;

        private boolean isSurplus;

        JobLeadership(String name) {
            this.name = name;
            this.candidate = new Candidate(
                    name, leaderships.run(name, grant -> whileLeading(this, grant.fence())), workers.owner());
        }

        void lead(long granted) {
            fence = granted;
            unwatch(this);
            if (granted != 0) {
                unwatched.add(this);
            }
            watchNext();
            List.copyOf(jobs).forEach(job -> job.own(granted != 0));
        }

        void holdBack(boolean now) {
            List.copyOf(jobs).forEach(job -> job.holdBack(now));
        }

        boolean isBetweenRuns() {
            return jobs.stream().allMatch(JobRunner::isBetweenRuns);
        }
    }

    JobBalancer(Backend backend, Leaderships leaderships, Workers workers, JobThread thread) {
        this.backend = backend;
        this.leaderships = leaderships;
        this.workers = workers;
        this.thread = thread;
    }

    /** Campaigns for the job's leadership while the job is ready. An open run delays the withdrawal. */
    void update(String name, JobRunner job) {
        if (job.isReady()) {
            JobLeadership leadership = byName.computeIfAbsent(name, JobLeadership::new);
            if (leadership.jobs.add(job)) {
                leadership.candidate.stand();
                job.own(leadership.fence != 0);
            }
        } else if (job.isBetweenRuns()) {
            job.own(false);
            remove(name, job);
        }
    }

    /** Removes a job from a leadership. The removal of the last job ends the campaign. */
    void remove(String name, JobRunner job) {
        JobLeadership leadership = byName.get(name);
        if (leadership != null && leadership.jobs.remove(job) && leadership.jobs.isEmpty()) {
            byName.remove(name);
            leadership.candidate.withdraw();
        }
    }

    private void watchNext() {
        while (watched.size() < MAX_WATCHED && !unwatched.isEmpty()) {
            JobLeadership next = unwatched.iterator().next();
            unwatched.remove(next);
            long fence = next.fence;
            watched.put(
                    next,
                    backend.follow(surplus(next))
                            .onErrorComplete() // the jobs run, and stay where they are
                            .subscribe(answer -> thread.execute(() -> onSurplus(next, fence, answer.getSurplus()))));
        }
        if (!isRotationScheduled && !unwatched.isEmpty()) {
            isRotationScheduled = true;
            thread.after(POLL_INTERVAL, this::rotate);
        }
    }

    /** Passes the watches on to the next leaderships, so that each leadership gets a chance to move. */
    private void rotate() {
        isRotationScheduled = false;
        for (JobLeadership each : List.copyOf(watched.keySet())) {
            unwatch(each);
            unwatched.add(each);
        }
        watchNext();
    }

    private void unwatch(JobLeadership leadership) {
        leadership.isSurplus = false;
        unwatched.remove(leadership);
        Disposable watch = watched.remove(leadership);
        if (watch != null) {
            watch.dispose();
        }
    }

    private Flux<Object> whileLeading(JobLeadership leadership, long fence) {
        return Flux.never()
                .doFirst(() -> thread.execute(() -> leadership.lead(fence)))
                .doFinally(end -> thread.execute(() -> {
                    if (leadership.fence == fence) {
                        leadership.lead(0);
                    }
                }));
    }

    private static Query surplus(JobLeadership leadership) {
        return Query.newBuilder().setSurplus(leadership.name).build();
    }

    private void onSurplus(JobLeadership leadership, long fence, boolean isSurplus) {
        if (leadership.fence == fence) {
            leadership.isSurplus = isSurplus;
            spread();
        }
    }

    /** Begins to move one surplus leadership under which neither a job nor other work runs. */
    void spread() {
        if (isMoving) {
            return;
        }
        for (JobLeadership leadership : watched.keySet()) {
            if (!leadership.isSurplus) {
                continue;
            }
            if (leadership.isBetweenRuns() && !leaderships.isShared(leadership.name)) {
                confirmAndMove(leadership);
                return;
            }
            nextPoll.update(thread.after(POLL_INTERVAL, this::spread));
        }
    }

    /**
     * Confirms the surplus by a linearizable read, because the watch may have answered before the last move. The jobs
     * claim nothing meanwhile, so that no new run prevents the move.
     */
    private void confirmAndMove(JobLeadership leadership) {
        isMoving = true;
        long fence = leadership.fence;
        leadership.holdBack(true);
        backend.ask(surplus(leadership), Consistency.LINEARIZABLE)
                .map(Answer::getSurplus)
                .onErrorReturn(false)
                .subscribe(confirmed -> thread.execute(() -> move(leadership, confirmed && leadership.fence == fence)));
    }

    private void move(JobLeadership leadership, boolean confirmed) {
        boolean leaves = confirmed && leadership.isBetweenRuns() && !leaderships.isShared(leadership.name);
        if (leaves) {
            LOG.info("This instance hands the leadership '{}' to an instance that has fewer", leadership.name);
            leadership.lead(0);
            leadership.candidate.stepAside(MOVE_PAUSE);
        }
        leadership.holdBack(false);
        thread.after(leaves && unwatched.size() > MANY ? SHORT_PAUSE : MOVE_PAUSE, () -> {
            isMoving = false;
            spread();
        });
    }
}
