package io.reactorraft.coordination.internal.leadership;

import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.internal.backend.Candidate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;
import reactor.util.context.ContextView;
import reactor.util.retry.Retry;

/**
 * Campaigns for one named leadership, and feeds its grants to a {@link HeldLeadership}. This instance campaigns always,
 * never, or only while no other instance wants the leadership.
 *
 * <p>An instance that cannot run the jobs of the name must not keep the leadership from an instance that can. But it
 * still takes a leadership that no other instance wants, so that direct calls work in a test, or in the
 * {@code ApplicationRunner} of a single instance. Thread-safe.
 */
public final class Campaign implements HeldLeadership.Feed {
    /**
     * How long another instance must have waited before this instance yields to it. All instances ask for a vacant
     * leadership, so a short wait does not show that an instance really wants the leadership.
     */
    private static final Duration CONTEST_DELAY = Duration.ofSeconds(1);

    private final Election election;
    private final Supplier<String> instance;
    private final LeaderThreads threads;
    private final HeldLeadership held;
    private final Candidate candidate;
    private final Disposable.Swap watching = Disposables.swap();
    private final Sinks.Empty<Void> hasLed = Sinks.empty();

    /** Whether the candidate should campaign at present. Each wish has its own flag, so late signals do no harm. */
    private volatile AtomicBoolean wants = new AtomicBoolean();

    /** The candidate's latest tenure, which may have ended, or null before the first grant. */
    private volatile @Nullable Tenure latest;

    private volatile boolean isMovable;
    private Wish wish = Wish.NONE;
    private boolean isStarted;
    private boolean hasLeft;
    private boolean hasSchedule;
    private boolean canRun;
    private boolean isOutranked;
    private int campaigningJobs;

    private enum Wish {
        NONE,
        IF_UNWANTED,
        ALWAYS
    }

    /**
     * Does not campaign until {@link #start}.
     *
     * @param instance supplies the id of this instance, which changes with each membership
     * @param group the application's leadership of the group
     */
    public Campaign(
            String name, Election election, Supplier<String> instance, HeldLeadership group, LeaderThreads threads) {
        this.election = election;
        this.instance = instance;
        this.threads = threads;
        this.held = group.sibling(this);
        this.candidate = new Candidate(name, Flux.defer(() -> election.whileLeader(this::lead)), threads.timer());
    }

    public HeldLeadership held() {
        return held;
    }

    /** Emits the id of the instance that leads, immediately and at each change. */
    public Flux<Optional<String>> leader() {
        return election.leader();
    }

    /** Completes once this instance has had the leadership. */
    public Mono<Void> hasLed() {
        return hasLed.asMono();
    }

    /** Completes once any instance holds the leadership. */
    public Mono<Void> decided() {
        return hasLed().or(leader().any(id -> id.isPresent() && !id.get().equals(instance.get()))
                .then());
    }

    private Flux<Void> lead(Grant grant) {
        Sinks.Empty<Void> lost = Sinks.empty();
        latest = tenureOf(grant, lost, Tenure.NO_PIN);
        hasLed.tryEmitEmpty();
        return Flux.<Void>never().doOnCancel(lost::tryEmitEmpty);
    }

    /**
     * The election checks the token by this instance's clock, because a paused process may not have been notified of
     * the loss yet. Subscribers complete on another thread, so that they do not delay the cancels of other calls.
     */
    private Tenure tenureOf(Grant grant, Sinks.Empty<Void> lost, Disposable pin) {
        LongPredicate isValid =
                token -> election.grant().filter(now -> now.fence() == token).isPresent();
        return new Tenure(
                grant.fence(), isValid, lost.asMono(), threads.signals().get(), pin);
    }

    /**
     * Notes that a remembered job uses this leadership. The coordination moves such a leadership to spread the jobs,
     * but never while {@link Election#whileLeader} runs. So from now on, each call subscribes to that method as its pin.
     */
    public void shareWithJobs() {
        isMovable = true;
    }

    private Tenure pinned(Grant grant) {
        Sinks.Empty<Void> lost = Sinks.empty();
        Disposable pin = election.whileLeader(same -> Flux.never().doOnCancel(lost::tryEmitEmpty))
                .subscribe(nothing -> {}, failed -> lost.tryEmitEmpty());
        return tenureOf(grant, lost, pin);
    }

    @Override
    public @Nullable Tenure tenure(ContextView context) {
        Tenure tenure = isMovable ? election.grant().map(this::pinned).orElse(null) : latest;
        if (tenure != null && !tenure.lasts()) {
            tenure.pin().dispose();
            return null;
        }
        return tenure;
    }

    @Override
    public boolean isHeld() {
        return isMovable ? election.grant().isPresent() : tenure(Context.empty()) != null;
    }

    @Override
    public @Nullable Disposable pin() {
        Tenure tenure = tenure(Context.empty());
        return tenure == null ? null : tenure.pin();
    }

    public synchronized void start() {
        isStarted = true;
        update();
    }

    /** Notes that a method of this name has a schedule, whether or not the schedule is switched on. */
    public synchronized void addSchedule() {
        hasSchedule = true;
        update();
    }

    /** Notes that this instance can run a job of this name: a schedule is switched on, and the application is ready. */
    public synchronized void enable() {
        canRun = true;
        update();
    }

    /** Sets whether another instance can run all of this instance's jobs of this name, and at least one more. */
    public synchronized void outrank(boolean now) {
        isOutranked = now;
        update();
    }

    /**
     * Notes that a remembered job campaigns for this leadership, for as long as the result is subscribed to. Meanwhile
     * this campaign withdraws its own candidate, unless this instance is outranked, and the instance competes through the
     * job. The coordination can move a leadership to spread the jobs only if jobs alone campaign for it.
     */
    public Mono<Void> leaveToJob() {
        return Mono.using(() -> countJobs(1), count -> Mono.never(), count -> countJobs(-1));
    }

    private synchronized int countJobs(int change) {
        campaigningJobs += change;
        update();
        return campaigningJobs;
    }

    /** Drains the leadership for a shutdown, and gives it up once its calls have ended. */
    public void close() {
        synchronized (this) {
            hasLeft = true;
        }
        held.close();
        held.drained().doFinally(signal -> want(false)).subscribe();
    }

    private void update() {
        Wish next = next();
        if (!isStarted || hasLeft || next == wish) {
            return;
        }
        wish = next;
        switch (next) {
            case NONE -> want(false);
            case IF_UNWANTED -> campaignIfUnwanted();
            case ALWAYS -> want(true);
        }
    }

    private Wish next() {
        if (isOutranked) {
            return Wish.IF_UNWANTED;
        }
        if (campaigningJobs > 0) {
            return Wish.NONE;
        }
        return hasSchedule && !canRun ? Wish.IF_UNWANTED : Wish.ALWAYS;
    }

    /** Campaigns while the leadership is vacant. Keeps it until another instance waits, and never waits for it. */
    private void campaignIfUnwanted() {
        Tenure own = latest;
        AtomicBoolean flag = want(own != null && own.lasts());
        Mono<Void> take = Mono.fromRunnable(() -> apply(flag, true));
        Mono<Void> giveWay = threads.after(Mono.empty()).then(Mono.fromRunnable(() -> apply(flag, false)));
        Mono<Void> giveWaySoon = Mono.delay(CONTEST_DELAY, threads.timer()).then(held.between(giveWay));
        Flux<Void> untilWanted = Flux.defer(election::contested).switchMap(waits -> waits ? giveWaySoon : take);
        watching.update(leader().switchMap(
                        id -> id.isEmpty() ? take : id.get().equals(instance.get()) ? untilWanted : giveWay)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, CONTEST_DELAY).scheduler(threads.timer()))
                .subscribe());
    }

    private AtomicBoolean want(boolean now) {
        watching.update(null);
        AtomicBoolean flag = new AtomicBoolean(now);
        wants = flag;
        apply(flag, now);
        return flag;
    }

    /**
     * Sets the flag, and then campaigns or withdraws. A withdrawal may block, so no lock orders concurrent callers.
     * Instead, each caller repeats its step until the present flag has stayed the same.
     */
    private void apply(AtomicBoolean flag, boolean now) {
        flag.set(now);
        boolean wanted;
        do {
            wanted = wants.get();
            if (wanted) {
                candidate.stand();
            } else {
                candidate.withdraw();
            }
        } while (wanted != wants.get());
    }
}
