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
 * One job on this instance. It does one thing at a time: it asks the group, sleeps, or runs the job. All that it knows of the job comes from
 * the group's last answer, and the group refuses what was decided from an outdated one. So ownership only saves work, and two owners do no
 * harm. On the {@link JobThread}.
 */
final class JobRunner {
    /** How often an owner asks for the log's time while it sleeps. */
    private static final Duration OWNER_LOOKS = Duration.ofHours(1);

    /** How often other instances say that they have the job. Far below {@code JobMemory.EXPIRY}. */
    private static final Duration OTHERS_LOOK = Duration.ofHours(12);

    /** Between tries while the group has no memory yet, or rejects the job. */
    private static final Duration LONG_DELAY = Duration.ofSeconds(2);

    /** The log's time stands still for seconds if a new leader's clock is behind, and refuses a firing that seems due. */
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
    private @Nullable Reply last; // null: ask the group before anything else
    private @Nullable Long heardRevision; // since the last step
    private boolean hasTakenOver; // since the last step
    private @Nullable JobRun run;
    private long activities;
    private boolean sleeps = true;
    private boolean owns;
    private boolean isHeldBack;
    private boolean stops;
    private boolean isChosen;
    private boolean isReady;
    private boolean stoodStill;
    private int rulesRequests;
    private @Nullable JobClock sinceRulesRequest;
    private boolean hasWarned;

    /** Is called on the job's thread. */
    interface Listener {
        JobRun newRun();

        /** A run has ended, and the next has not begun. */
        void betweenRuns();

        /** The job has ended on this instance; null: in order. */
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

    /** Whether this instance has the job's leadership. */
    void own(boolean now) {
        isChosen = now;
        updateOwnership();
    }

    /** Whether this instance can run the job. */
    void ready(boolean now) {
        isReady = now;
        updateOwnership();
    }

    boolean isReady() {
        return isReady;
    }

    private void updateOwnership() {
        boolean now = isChosen && isReady;
        if (owns == now || activity.isDisposed()) {
            return;
        }
        owns = now;
        LOG.info(now ? "This instance owns the job '{}'" : "This instance no longer owns the job '{}'", link.id());
        following.update(now ? link.follow(this::hear) : null);
        hasTakenOver = now;
        interrupt();
    }

    private void hear(long revision) {
        heardRevision = revision;
        StoredJob known = last == null ? null : last.job();
        if (known == null || known.getRevision() != revision) {
            wake();
        }
    }

    /** Whether no run is under way, and none is being claimed. */
    boolean isBetweenRuns() {
        return run == null || !run.isDecided();
    }

    /** While the job is held back, it claims nothing. */
    void holdBack(boolean now) {
        isHeldBack = now;
        interrupt();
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

    /** Gives up a wait for the lock or the turn, and at a stop also a question. */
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
            ask(link.send(past.create(plan, reply)), created -> forget());
        } else {
            decide(known, reply);
        }
    }

    private void decide(StoredJob known, Reply reply) {
        JobCommand.Builder leftOut = past.addWait(plan, known, reply);
        if (leftOut != null) {
            ask(link.send(leftOut), this::learn);
        } else if (!owns || isHeldBack) {
            sleep(OTHERS_LOOK, true);
        } else if (known.hasOpen()) {
            awaitOpenRun(known, reply.clock());
        } else if (JobRules.isUnreported(known.getLast()) && link.mayGetLateOutcome(known.getLast())) {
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
        if (lacksRules || (!reply.hasRulesV3() && plan.hasRetries() && sinceRulesRequest == null)) {
            wantThirdRules(clock);
        }
        JobCommand.Builder command = plan.next(known, moment);
        if (command == null) {
            long millis = plan.wakeTime(known, moment) - moment.now();
            long untilLook =
                    (lacksRules ? LONG_DELAY : OWNER_LOOKS).toMillis() - (clock.logMillis() - clock.toldMillis());
            sleep(Duration.ofMillis(Math.min(millis, untilLook)), untilLook < millis);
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
        if (rulesRequests == 0 && !plan.hasRetries()) {
            LOG.warn(
                    "A clock was ahead, so the job '{}' asks for version 3 of the coordination. Release 0.4 cannot follow it",
                    link.id());
        }
        if (++rulesRequests == RULES_REQUESTS_UNTIL_WARNING) {
            LOG.warn(
                    "The job '{}' needs version 3 of the coordination, to try a run again or to go on after a clock was ahead."
                            + " That version begins once all members are upgraded and answer",
                    link.id());
        }
    }

    /** The lock is granted once the run has ended. */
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

    private void forget() {
        last = null;
    }

    /** Goes on with the next step when the question has ended, whichever way. */
    private void ask(Mono<Reply> question, Consumer<Reply> answered) {
        long number = ++activities;
        sleeps = false;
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
