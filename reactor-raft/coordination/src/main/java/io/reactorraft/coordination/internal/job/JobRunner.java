package io.reactorraft.coordination.internal.job;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.internal.job.JobLink.Reply;
import io.reactorraft.coordination.internal.state.JobRules;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobLook;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * The control loop of one job on this instance. It has one activity at a time: it sends a command to the group, sleeps,
 * or waits for a {@link JobRun}. After each activity, an owner asks its {@link JobPlan} what to do next. On the other
 * instances, the runner only creates the job and keeps it from expiring.
 *
 * <p>The runner decides from the group's last reply, and the group refuses a command that rests on an outdated reply.
 * So ownership only saves work, and two owners at once do no harm. {@link Jobs} creates the runner, which is used only
 * on the {@link JobThread}.
 */
final class JobRunner {
    /** How often a sleeping owner reads the job and the log's time again. */
    private static final Duration OWNER_POLL_INTERVAL = Duration.ofHours(1);

    /** The same while a retry waits. Each poll tells its time, which a replica forgets at a restart. */
    private static final Duration RETRY_POLL_INTERVAL = Duration.ofMinutes(1);

    /**
     * How often the other instances report that they still have the job. This is far below {@code JobMemory.EXPIRY}.
     */
    private static final Duration STANDBY_POLL_INTERVAL = Duration.ofHours(12);

    /** The pause between attempts while the group rejects the job, or lacks the memory or version 3 of the rules. */
    private static final Duration LONG_DELAY = Duration.ofSeconds(2);

    /**
     * The pause after a refused command, which prevents a busy loop. If a new leader's clock is behind, the log's time
     * stands still for seconds, and the group refuses a firing that seems due here.
     */
    private static final Duration REFUSAL_DELAY = Duration.ofMillis(50);

    private static final int RULES_REQUESTS_UNTIL_WARNING = 3;

    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);

    private final JobPlan plan;
    private final JobLink link;
    private final JobEvents events;
    private final JobThread thread;
    private final JobPast past;
    private final Listener listener;
    private final Disposable.Swap activity = Disposables.swap();
    private final Disposable.Swap following = Disposables.swap();

    /** The group's last reply, or null if the job must be read before the next decision. */
    private @Nullable Reply last;

    /** The revision that {@link JobChanges} has reported since the last step, if any. */
    private @Nullable Long notifiedRevision;

    /** Whether this instance has become the owner since the last step, so that its last reply may be hours old. */
    private boolean hasTakenOver;

    private @Nullable JobRun run;

    /** The number of the present activity. Callbacks of earlier activities are ignored. */
    private long activities;

    /** Whether neither a command nor a run is under way, so that an event may start the next step at once. */
    private boolean isSleeping = true;

    /** Whether this instance both has the job's leadership and is ready. */
    private boolean owns;

    /** Whether {@link JobBalancer} is about to move the leadership, so that no firing may be claimed. */
    private boolean isHeldBack;

    private boolean isStopping;
    private boolean hasLeadership;
    private boolean isReady;

    /** Whether the job stood still at the last decision. Each standstill is logged once. */
    private boolean stoodStill;

    /** The time of the retry that this owner waits for, or 0. Polls tell it to the group, for listings. */
    private long plannedRetry;

    private int rulesRequests;

    /** A stopwatch that started at the last request for version 3 of the rules, or null before the first request. */
    private @Nullable JobClock sinceRulesRequest;

    /** Whether a failure was logged since the group last returned the job. */
    private boolean hasWarned;

    /** The runner's callbacks to {@link Jobs}, which are called on the {@link JobThread}. */
    interface Listener {
        JobRun newRun();

        /** A run has ended, and the next has not begun. */
        void betweenRuns();

        /** Reports that the job has ended on this instance. The error is null after an orderly end. */
        void ended(@Nullable Throwable error);
    }

    JobRunner(JobPlan plan, JobLink link, JobEvents events, JobThread thread, JobPast past, Listener listener) {
        this.plan = plan;
        this.link = link;
        this.events = events;
        this.thread = thread;
        this.past = past;
        this.listener = listener;
    }

    void start() {
        wake();
    }

    /** Sets whether this instance has the job's leadership. */
    void own(boolean now) {
        hasLeadership = now;
        updateOwnership();
    }

    /** Sets whether this instance can run the job. */
    void ready(boolean now) {
        isReady = now;
        updateOwnership();
    }

    boolean isReady() {
        return isReady;
    }

    private void updateOwnership() {
        boolean now = hasLeadership && isReady;
        if (owns == now || activity.isDisposed()) {
            return;
        }
        owns = now;
        LOG.info(now ? "This instance owns the job '{}'" : "This instance no longer owns the job '{}'", link.id());
        following.update(now ? link.follow(this::onRevision) : null);
        hasTakenOver = now;
        interrupt();
    }

    private void onRevision(long revision) {
        notifiedRevision = revision;
        StoredJob known = last == null ? null : last.job();
        if (known == null || known.getRevision() != revision) {
            wake();
        }
    }

    /** Returns whether no run is under way, and no firing is being claimed. */
    boolean isBetweenRuns() {
        return run == null || !run.isDecided();
    }

    /** Sets whether the job is held back. A job that is held back claims nothing. */
    void holdBack(boolean now) {
        isHeldBack = now;
        interrupt();
    }

    /** Ends the job on this instance once the outcome of its open run is recorded. */
    void stop() {
        isStopping = true;
        interrupt();
    }

    /** Ends the job on this instance at once, and cancels an open run. */
    void dispose() {
        activity.dispose();
        following.dispose();
    }

    /**
     * Decides again after a change. Abandons an attempt that has claimed nothing yet, and at a stop also a pending
     * command. A claimed run goes on.
     */
    private void interrupt() {
        if (run == null ? isStopping : run.abandon()) {
            activity.update(null);
            activities++;
            run = null;
            last = null;
            isSleeping = true;
        }
        wake();
    }

    private void wake() {
        if (isSleeping) {
            step();
        }
    }

    private void step() {
        if (activity.isDisposed()) {
            return;
        }
        if (isStopping) {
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
        boolean isOutdated = hasTakenOver
                || (notifiedRevision != null && notifiedRevision != (known == null ? 0 : known.getRevision()));
        hasTakenOver = false;
        notifiedRevision = null;
        if (reply == null || isOutdated) {
            poll();
        } else if (known == null) {
            ask(link.send(past.create(plan, reply)), created -> dropLastReply());
        } else {
            decide(known, reply);
        }
    }

    private void poll() {
        JobLook look = JobLook.newBuilder().setOwns(owns).build();
        ask(link.send(JobCommand.newBuilder().setLook(look).setRevision(plannedRetry)), this::learn);
    }

    private void decide(StoredJob known, Reply reply) {
        JobCommand.Builder leftOut = past.addWait(plan, known, reply);
        if (leftOut != null) {
            ask(link.send(leftOut), this::learn);
        } else if (!owns || isHeldBack) {
            sleep(STANDBY_POLL_INTERVAL, true);
        } else if (known.hasOpen()) {
            awaitOpenRun(known, reply.clock());
        } else if (JobRules.isUnreported(known.getLast()) && link.mayGetLateOutcome(known.getLast())) {
            // The run may have finished after all. A later claim would keep its outcome from counting.
            sleep(JobLink.RETRY_DELAY, false);
        } else {
            act(known, reply);
        }
    }

    private void act(StoredJob known, Reply reply) {
        JobClock clock = reply.clock();
        OptionalLong untouched = past.untouchedSince(clock.logMillis());
        Supplier<JobPlan.Moment> moments = () -> new JobPlan.Moment(clock.dueMillis(), reply.hasRulesV3(), untouched);
        JobPlan.Moment moment = moments.get();
        report(known, clock.logMillis());
        boolean lacksRules = !reply.hasRulesV3() && plan.needsThirdRules(known, moment.now());
        // A job with retries asks once in advance, before any run has failed.
        if (lacksRules || (!reply.hasRulesV3() && plan.hasRetries() && sinceRulesRequest == null)) {
            wantThirdRules(clock);
        }
        JobCommand.Builder command = plan.next(known, moment);
        long toldRetry = plannedRetry;
        plannedRetry = command == null ? plan.plannedRetry(known, moment) : 0;
        if (plannedRetry != 0 && plannedRetry != toldRetry) {
            dropLastReply();
            poll();
        } else if (command == null) {
            long millis = plan.wakeTime(known, moment) - moment.now();
            Duration interval = plannedRetry == 0 ? OWNER_POLL_INTERVAL : RETRY_POLL_INTERVAL;
            long untilPoll = (lacksRules ? LONG_DELAY : interval).toMillis() - (clock.logMillis() - clock.toldMillis());
            sleep(Duration.ofMillis(Math.min(millis, untilPoll)), untilPoll < millis);
        } else if (command.hasBegin()) {
            tryToRun(next -> next.start(known, () -> plan.next(known, moments.get())));
        } else {
            ask(link.insist(command), answer -> {
                if (answer.isDone() && command.hasPass()) {
                    events.passed(
                            command.getPass(),
                            known.toBuilder()
                                    .setLast(plan.asScheduled(known.getLast(), known))
                                    .build());
                }
                learn(answer);
            });
        }
    }

    /** Reports a run with an unknown outcome, and a calendar that stands still. */
    private void report(StoredJob known, long now) {
        if (past.reportsUnknownRun(known, now)) {
            events.unknown(known.getLast());
        }
        boolean standsStill = plan.standsStill(known, now);
        if (standsStill && !stoodStill) {
            LOG.warn(
                    "The job '{}' stands still until {}: a clock was ahead, and the firings until then were used up",
                    link.id(),
                    Instant.ofEpochMilli(known.getNext()));
        }
        stoodStill = standsStill;
    }

    private void wantThirdRules(JobClock clock) {
        if (sinceRulesRequest != null && sinceRulesRequest.logMillis() < LONG_DELAY.toMillis() / 2) {
            return;
        }
        sinceRulesRequest = JobClock.told(clock.workers(), 0);
        link.wantThirdRules();

        if (++rulesRequests == RULES_REQUESTS_UNTIL_WARNING) {
            LOG.warn(
                    "The job '{}' needs version 3 of the coordination, to try a run again or to go on after a clock was ahead."
                            + " That version begins once all members are upgraded and answer",
                    link.id());
        }
    }

    /** Waits for the end of a run that is still open, such as that of the previous owner, and reports the wait. */
    private void awaitOpenRun(StoredJob known, JobClock clock) {
        long from = clock.logMillis();
        tryToRun(next -> next.awaitOpenRun()
                .doOnSuccess(none -> events.tell(
                        JobEvent.Kind.WAITED, known.getOpen(), Duration.ofMillis(clock.logMillis() - from), null)));
    }

    private void tryToRun(Function<JobRun, Mono<Reply>> start) {
        JobRun next = listener.newRun();
        run = next;
        last = null;
        ask(start.apply(next), this::learn);
    }

    private void learn(Reply reply) {
        last = reply;
        StoredJob job = reply.job();
        if (job != null) {
            past.saw(job);
            hasWarned = false;
        }
    }

    private void dropLastReply() {
        last = null;
    }

    /**
     * Starts a command or a run as the next activity, and takes the next step when it has ended in any way. A kept
     * outcome of this job is sent first, because it would not count after a later claim.
     */
    private void ask(Mono<Reply> question, Consumer<Reply> answered) {
        long number = ++activities;
        isSleeping = false;
        activity.update(link.lateOutcomeSent()
                .then(question)
                .singleOptional()
                .doOnError(error -> thread.execute(() -> failed(number, error)))
                .onErrorComplete() // Reactor would log an error that comes after the job has ended
                .subscribe(reply -> thread.execute(() -> ended(number, reply.orElse(null), answered))));
    }

    private void ended(long number, @Nullable Reply reply, Consumer<Reply> answered) {
        if (number != activities) {
            return;
        }
        if (reply != null && !reply.hasMemory()) {
            past.sawNoMemory();
            warn("not all members of the group know jobs yet");
            retryAfter(LONG_DELAY);
            return;
        }
        if (reply != null) {
            answered.accept(reply);
        }
        if (reply != null && !reply.isDone() && !isStopping) {
            sleep(REFUSAL_DELAY, false);
            endRun();
            return;
        }
        isSleeping = true;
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
        boolean isTransient = error instanceof RaftException && !(error instanceof RaftException.Rejected);
        if (!isTransient) {
            warn(Objects.requireNonNullElse(error.getMessage(), error.toString()));
        }
        retryAfter(isTransient ? JobLink.RETRY_DELAY : LONG_DELAY);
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
        if (isStopping) {
            wake();
        }
    }

    /**
     * Takes the next step after the given time, unless an event wakes the runner earlier.
     *
     * @param pollsAfterwards whether that step begins by reading the job again
     */
    private void sleep(Duration time, boolean pollsAfterwards) {
        long number = ++activities;
        isSleeping = true;
        activity.update(thread.after(time, () -> {
            if (number == activities) {
                if (pollsAfterwards) {
                    dropLastReply();
                }
                step();
            }
        }));
    }
}
