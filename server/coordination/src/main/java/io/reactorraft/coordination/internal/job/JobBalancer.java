package io.reactorraft.coordination.internal.job;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.backend.Backend;
import io.reactorraft.coordination.backend.Candidate;
import io.reactorraft.coordination.internal.lock.Leaderships;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Query;
import java.time.Duration;
import java.util.ArrayList;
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
 * The leaderships under which the jobs of this process run. It gives one up, between two runs, if a waiting instance has at least two
 * fewer. The group grants it to the instance with the fewest, so each move makes the spread more even, and the moves end. One moves at a
 * time, or this process would give away too many. On the {@link JobThread}.
 */
final class JobBalancer {
    /** After a move, so that the group has applied it before the next is considered. */
    private static final Duration MOVE_PAUSE = Duration.ofMillis(250);

    /** With so many leaderships, one move too many does no harm, and the long pause would add up to minutes. */
    private static final int MANY = 64;

    private static final Duration SHORT_PAUSE = Duration.ofMillis(10);

    /** Between looks at a leadership that should move, and that other work holds. */
    private static final Duration LOOK_PAUSE = Duration.ofSeconds(5);

    /** Leaderships of which the process asks at a time whether they should move. Each change of any leadership costs a read for each. */
    static final int MAX_WATCHED = 16;

    private static final Logger LOG = LoggerFactory.getLogger(JobBalancer.class);

    private final Backend backend;
    private final Leaderships leaderships;
    private final Workers workers;
    private final JobThread thread;
    private final Map<String, Standing> standings = new LinkedHashMap<>();
    private final Disposable.Swap nextLook = Disposables.swap();
    private final Map<Standing, Disposable> watched = new LinkedHashMap<>();
    private final Set<Standing> unwatched = new LinkedHashSet<>(); // led, in the order in which they get a watch
    private boolean rotates;
    private boolean moves;

    /** This process as a candidate for one leadership. */
    private final class Standing {
        private final String name;
        private final List<JobRunner> jobs = new ArrayList<>();
        private final Candidate candidate;
        private long fence; // 0: it does not lead
        private boolean isSurplus;

        Standing(String name) {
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

    void add(String name, JobRunner job) {
        Standing standing = standings.computeIfAbsent(name, Standing::new);
        standing.jobs.add(job);
        if (standing.jobs.size() == 1) {
            standing.candidate.stand();
        }
        job.own(standing.fence != 0);
    }

    void remove(String name, JobRunner job) {
        Standing standing = standings.get(name);
        if (standing != null && standing.jobs.remove(job) && standing.jobs.isEmpty()) {
            standings.remove(name);
            standing.candidate.withdraw();
        }
    }

    private void watchNext() {
        while (watched.size() < MAX_WATCHED && !unwatched.isEmpty()) {
            Standing next = unwatched.iterator().next();
            unwatched.remove(next);
            long fence = next.fence;
            watched.put(
                    next,
                    backend.follow(surplus(next))
                            .onErrorComplete() // the jobs run, and stay where they are
                            .subscribe(answer -> thread.execute(() -> hear(next, fence, answer.getSurplus()))));
        }
        if (!rotates && !unwatched.isEmpty()) {
            rotates = true;
            thread.after(LOOK_PAUSE, this::rotate);
        }
    }

    private void rotate() {
        rotates = false;
        for (Standing each : List.copyOf(watched.keySet())) {
            unwatch(each);
            unwatched.add(each);
        }
        watchNext();
    }

    private void unwatch(Standing standing) {
        standing.isSurplus = false;
        unwatched.remove(standing);
        Disposable watch = watched.remove(standing);
        if (watch != null) {
            watch.dispose();
        }
    }

    private Flux<Object> whileLeading(Standing standing, long fence) {
        return Flux.never()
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
        for (Standing standing : watched.keySet()) {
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
            standing.candidate.stepAside(MOVE_PAUSE);
        }
        standing.holdBack(false);
        thread.after(leaves && unwatched.size() > MANY ? SHORT_PAUSE : MOVE_PAUSE, () -> {
            moves = false;
            spread();
        });
    }
}
