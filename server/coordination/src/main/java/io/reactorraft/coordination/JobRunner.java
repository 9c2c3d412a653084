package io.reactorraft.coordination;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.JobLink.Reply;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobLook;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * One job on this instance. It does one thing at a time: it asks the group, sleeps, or runs the job. All that it knows of the job comes from
 * the group's last answer, and the group refuses what was decided from an outdated one. So ownership only saves work, and two owners do no
 * harm. On the {@link JobThread}.
 */
final class JobRunner {
    /** How often an owner asks for the log's time while it sleeps. */
    private static final Duration OWNER_LOOKS = Duration.ofHours(1);

    /** How often other instances say that they have the job. Far below {@link JobMemory#EXPIRY}. */
    private static final Duration OTHERS_LOOK = Duration.ofHours(12);

    /** Between tries while the group has no memory yet, or rejects the job. */
    private static final Duration LONG_DELAY = Duration.ofSeconds(2);

    /** The log's time stands still for seconds if a new leader's clock is behind, and refuses a firing that seems due. */
    private static final Duration REFUSAL_DELAY = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);

    private final JobPlan plan;
    private final JobLink link;
    private final JobEvents events;
    private final JobThread thread;
    private final Supplier<JobRun> runs;
    private final Listener listener;
    private final Disposable.Swap activity = Disposables.swap();
    private final Disposable.Swap following = Disposables.swap();
    private @Nullable Reply last; // null: ask the group before anything else
    private @Nullable StoredJob earlier; // outlives a group that forgets the job
    private @Nullable Long heardRevision; // since the last step
    private boolean hasTakenOver; // since the last step
    private @Nullable JobRun run;
    private long activities;
    private boolean sleeps = true;
    private boolean owns;
    private boolean isHeldBack;
    private boolean stops;
    private boolean sawNoMemory;
    private boolean hasWarned;

    /** Is told on the job's thread. */
    interface Listener {
        /** A run has ended, and the next has not begun. */
        void betweenRuns();

        /** The job has ended on this instance; null: in order. */
        void ended(@Nullable Throwable error);
    }

    JobRunner(
            JobPlan plan, JobLink link, JobEvents events, JobThread thread, Supplier<JobRun> runs, Listener listener) {
        this.plan = plan;
        this.link = link;
        this.events = events;
        this.thread = thread;
        this.runs = runs;
        this.listener = listener;
    }

    void start() {
        wake();
    }

    void own(boolean now) {
        if (owns == now || activity.isDisposed()) {
            return;
        }
        owns = now;
        LOG.info(now ? "This instance owns the job '{}'" : "This instance no longer owns the job '{}'", link.id());
        following.update(now ? follow() : null);
        hasTakenOver = now;
        interrupt();
    }

    private Disposable follow() {
        return link.revisions()
                .subscribe(
                        revision -> thread.execute(() -> hear(revision)),
                        error -> LOG.warn(
                                "The job '{}' notices an operator's requests only at its next firing: {}",
                                link.id(),
                                error.getMessage()));
    }

    private void hear(long revision) {
        heardRevision = revision;
        wake();
    }

    /** Whether no run is under way, and none is being claimed. */
    boolean isBetweenRuns() {
        return run == null;
    }

    /** While the job is held back, it claims nothing. */
    void holdBack(boolean now) {
        isHeldBack = now;
        wake();
    }

    /** Ends once the open run is recorded. */
    void stop() {
        stops = true;
        interrupt();
    }

    /** Ends at once, and cancels an open run. */
    void dispose() {
        activity.dispose();
        following.dispose();
    }

    /** Gives up a wait for the lock, and at a stop also a question. */
    private void interrupt() {
        if (run == null ? stops : run.abandon()) {
            activity.update(null);
            activities++;
            run = null;
            last = null;
            sleeps = true;
        }
        wake();
    }

    private void wake() {
        if (sleeps) {
            step();
        }
    }

    private void step() {
        if (activity.isDisposed()) {
            return;
        }
        if (stops) {
            listener.ended(null);
            return;
        }
        try {
            decide();
        } catch (RuntimeException fromTheSchedule) {
            listener.ended(fromTheSchedule);
        }
    }

    private void decide() {
        Reply reply = last;
        StoredJob known = reply == null ? null : reply.job();
        boolean isOutdated =
                hasTakenOver || (heardRevision != null && heardRevision != (known == null ? 0 : known.getRevision()));
        hasTakenOver = false;
        heardRevision = null;
        if (reply == null || isOutdated) {
            ask(link.send(JobCommand.newBuilder().setLook(JobLook.newBuilder().setOwns(owns))), this::learn);
        } else if (known == null) {
            ask(link.send(plan.create(reply.clock().logMillis(), earlier, sawNoMemory)), created -> forget());
        } else if (!owns || isHeldBack) {
            sleep(OTHERS_LOOK, true);
        } else if (known.hasOpen()) {
            awaitOpenRun(known, reply.clock());
        } else {
            act(known, reply.clock());
        }
    }

    private void act(StoredJob known, JobClock clock) {
        long now = clock.dueMillis();
        JobCommand.Builder command = plan.next(known, now);
        if (command == null) {
            long millis = JobPlan.wakeTime(known) - now;
            long untilLook = OWNER_LOOKS.toMillis() - (clock.logMillis() - clock.toldMillis());
            sleep(Duration.ofMillis(Math.min(millis, untilLook)), untilLook < millis);
        } else if (command.hasBegin()) {
            tryToRun(known, () -> plan.next(known, clock.dueMillis()), () -> {});
        } else {
            ask(link.insist(command), reply -> {
                if (reply.isDone() && command.hasPass()) {
                    events.passed(command.getPass(), known);
                }
                learn(reply);
            });
        }
    }

    /** The lock is granted once the run has ended. */
    private void awaitOpenRun(StoredJob known, JobClock clock) {
        long from = clock.logMillis();
        tryToRun(
                known,
                () -> null,
                () -> events.tell(
                        JobEvent.Kind.WAITED, known.getOpen(), Duration.ofMillis(clock.logMillis() - from), null));
    }

    private void tryToRun(StoredJob known, Supplier<JobCommand.@Nullable Builder> begin, Runnable then) {
        JobRun next = runs.get();
        run = next;
        last = null;
        ask(next.start(known, begin).doOnSuccess(reply -> then.run()), this::learn);
    }

    private void learn(Reply reply) {
        last = reply;
        if (reply.job() != null) {
            earlier = reply.job();
            sawNoMemory = false;
            hasWarned = false;
        }
    }

    private void forget() {
        last = null;
    }

    /** Goes on with the next step when the question has ended, whichever way. */
    private void ask(Mono<Reply> question, Consumer<Reply> answered) {
        long number = ++activities;
        sleeps = false;
        activity.update(question.singleOptional()
                .subscribe(
                        reply -> thread.execute(() -> ended(number, reply.orElse(null), answered)),
                        error -> thread.execute(() -> failed(number, error))));
    }

    private void ended(long number, @Nullable Reply reply, Consumer<Reply> answered) {
        if (number != activities) {
            return;
        }
        if (reply != null && !reply.hasMemory()) {
            sawNoMemory = true;
            warn("not all members of the group know jobs yet");
            retryAfter(LONG_DELAY);
            return;
        }
        if (reply != null) {
            answered.accept(reply);
        }
        if (reply != null && !reply.isDone() && !stops) {
            sleep(REFUSAL_DELAY, false);
            endRun();
            return;
        }
        sleeps = true;
        endRun();
        wake();
    }

    private void endRun() {
        if (run != null) {
            run = null;
            listener.betweenRuns();
        }
    }

    private void failed(long number, Throwable error) {
        if (number != activities) {
            return;
        }
        boolean isPassing = error instanceof RaftException && !(error instanceof RaftException.Rejected);
        if (!isPassing) {
            warn(Objects.requireNonNullElse(error.getMessage(), error.toString()));
        }
        retryAfter(isPassing ? JobLink.RETRY_DELAY : LONG_DELAY);
    }

    private void warn(String why) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn("The group cannot remember the job '{}', and this instance tries again: {}", link.id(), why);
        }
    }

    private void retryAfter(Duration delay) {
        last = null;
        sleep(delay, true);
        endRun();
        if (stops) {
            wake();
        }
    }

    /** @param looks whether the group is asked afterwards */
    private void sleep(Duration time, boolean looks) {
        long number = ++activities;
        sleeps = true;
        activity.update(thread.after(time, () -> {
            if (number == activities) {
                if (looks) {
                    forget();
                }
                step();
            }
        }));
    }
}
