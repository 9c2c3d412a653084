package io.reactorraft.coordination;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.backend.Backend;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Query;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.util.retry.Retry;

/**
 * The leaderships under which the jobs of this process run. It gives one up, between two runs, if a waiting instance has at least two
 * fewer. The group grants it to the instance with the fewest, so each move makes the spread more even, and the moves end. One moves at a
 * time, or this process would give away too many. On the {@link JobThread}.
 */
final class JobLeaderships {
    /** After a move, so that the group has applied it before the next is considered. */
    private static final Duration MOVE_PAUSE = Duration.ofMillis(250);

    /** Between looks at a leadership that should move, and that other work holds. */
    private static final Duration LOOK_PAUSE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(JobLeaderships.class);

    private final Backend backend;
    private final Leaderships leaderships;
    private final Workers workers;
    private final JobThread thread;
    private final Map<String, Standing> standings = new LinkedHashMap<>();
    private final Disposable.Swap nextLook = Disposables.swap();
    private boolean moves;

    /** This process as a candidate for one leadership. */
    private static final class Standing {
        private final String name;
        private final List<JobRunner> jobs = new ArrayList<>();
        private final Disposable.Swap candidacy = Disposables.swap();
        private long fence; // 0: it does not lead
        private boolean isSurplus;

        Standing(String name) {
            this.name = name;
        }

        void lead(long granted) {
            fence = granted;
            isSurplus = false;
            List.copyOf(jobs).forEach(job -> job.own(granted != 0));
        }

        void holdBack(boolean now) {
            List.copyOf(jobs).forEach(job -> job.holdBack(now));
        }

        boolean isBetweenRuns() {
            return jobs.stream().allMatch(JobRunner::isBetweenRuns);
        }
    }

    JobLeaderships(Backend backend, Leaderships leaderships, Workers workers, JobThread thread) {
        this.backend = backend;
        this.leaderships = leaderships;
        this.workers = workers;
        this.thread = thread;
    }

    void add(String name, JobRunner job) {
        Standing standing = standings.computeIfAbsent(name, Standing::new);
        standing.jobs.add(job);
        if (standing.jobs.size() == 1) {
            stand(standing);
        }
        job.own(standing.fence != 0);
    }

    void remove(String name, JobRunner job) {
        Standing standing = standings.get(name);
        if (standing != null && standing.jobs.remove(job) && standing.jobs.isEmpty()) {
            standings.remove(name);
            standing.candidacy.dispose();
        }
    }

    private void stand(Standing standing) {
        if (standing.candidacy.isDisposed()) {
            return;
        }
        standing.candidacy.update(leaderships
                .run(standing.name, grant -> lead(standing, grant.fence()))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, LOOK_PAUSE)
                        .scheduler(workers.owner())
                        .doBeforeRetry(retry -> warnOnce(standing, retry)))
                .subscribe());
    }

    /** The cause may last for days, as an upgrade of the servers does. */
    private static void warnOnce(Standing standing, Retry.RetrySignal retry) {
        if (retry.totalRetries() == 0) {
            LOG.warn(
                    "This instance cannot campaign for the leadership '{}', and keeps trying: {}",
                    standing.name,
                    retry.failure().getMessage());
        }
    }

    private Flux<Answer> lead(Standing standing, long fence) {
        return backend.follow(surplus(standing))
                .onErrorComplete() // the jobs run, and stay where they are
                .doOnNext(answer -> thread.execute(() -> hear(standing, fence, answer.getSurplus())))
                .concatWith(Flux.never())
                .doFirst(() -> thread.execute(() -> standing.lead(fence)))
                .doFinally(end -> thread.execute(() -> {
                    if (standing.fence == fence) {
                        standing.lead(0);
                    }
                }));
    }

    private static Query surplus(Standing standing) {
        return Query.newBuilder().setSurplus(standing.name).build();
    }

    private void hear(Standing standing, long fence, boolean isSurplus) {
        if (standing.fence == fence) {
            standing.isSurplus = isSurplus;
            spread();
        }
    }

    /** Moves a leadership, if one should move and can. */
    void spread() {
        if (moves) {
            return;
        }
        for (Standing standing : standings.values()) {
            if (!standing.isSurplus) {
                continue;
            }
            if (standing.isBetweenRuns() && !leaderships.isShared(standing.name)) {
                confirmAndMove(standing);
                return;
            }
            nextLook.update(thread.after(LOOK_PAUSE, this::spread));
        }
    }

    /** What was heard may be from before the last move. */
    private void confirmAndMove(Standing standing) {
        moves = true;
        long fence = standing.fence;
        standing.holdBack(true);
        backend.ask(surplus(standing), Consistency.LINEARIZABLE)
                .map(Answer::getSurplus)
                .onErrorReturn(false)
                .subscribe(confirmed -> thread.execute(() -> move(standing, confirmed && standing.fence == fence)));
    }

    private void move(Standing standing, boolean confirmed) {
        boolean leaves = confirmed && standing.isBetweenRuns() && !leaderships.isShared(standing.name);
        if (leaves) {
            LOG.info("This instance hands the leadership '{}' to an instance that has fewer", standing.name);
            standing.lead(0);
            standing.candidacy.update(null);
        }
        standing.holdBack(false);
        thread.after(MOVE_PAUSE, () -> {
            if (leaves) {
                stand(standing);
            }
            moves = false;
            spread();
        });
    }
}
