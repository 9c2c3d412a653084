package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.coordination.placement.JobPlacement;
import io.reactorraft.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * The registry of all leaderships that {@link LeaderOnly} methods need, with one guard for the group's leadership and
 * one for each name. {@link LeaderOnlyInterceptor} looks the guard up at each call.
 *
 * <p>The rest of the starter controls all leader-only work through this class. The start begins the campaigns for the
 * named leaderships. A shutdown or a handover waits here for running calls, so that they do not overlap with the calls
 * of the next leader. {@link JobPlacement} decides which leaderships this instance yields. Thread-safe.
 */
public final class LeaderGuards {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderGuards.class);

    /** The listener by which {@link #skips} observes the calls on its own thread. */
    private static final ThreadLocal<CallListener> WATCHER = new ThreadLocal<>();

    private final LeadershipNames names;
    private final Supplier<@Nullable NamedLeaderships> library;
    private final Guard group;
    private final Map<String, Guard> named = new ConcurrentHashMap<>();
    private final LeaderCalls ofRuntimeJobs;
    private final JobPlacement placement = new JobPlacement(this::holds, this::betweenGroupCalls, Schedulers::parallel);
    private final Sinks.One<Mono<Void>> readiness = Sinks.one();

    /** The ends of the remembered jobs, for which a shutdown waits. */
    private final Set<Mono<Void>> jobs = ConcurrentHashMap.newKeySet();

    private volatile CallListener listener = (method, runs) -> {};
    private State state = State.WAITING;

    private enum State {
        WAITING,
        CAMPAIGNING,
        LEFT
    }

    /**
     * One leadership, and the calls that run under it.
     *
     * @param standing controls the campaign for a named leadership, and is null for the leadership of the group
     */
    public record Guard(
            RequiredLeadership leadership,
            LeaderCalls calls,
            @Nullable CampaignPolicy standing) {

        /** Completes once no call runs, or at once if this instance does not hold the leadership anyway. */
        Mono<Void> callsEnded() {
            return leadership.isHeld() ? calls.idle() : Mono.empty();
        }
    }

    /**
     * Creates the guard of the group's leadership. The guard of a name is created at its first use.
     *
     * @param library supplies the named leaderships, or null if the application has no coordination
     */
    LeaderGuards(RequiredLeadership group, LeadershipNames names, Supplier<@Nullable NamedLeaderships> library) {
        this.names = names;
        this.library = library;
        this.group = new Guard(group, new LeaderCalls(), null);
        this.ofRuntimeJobs = this.group.calls.forAnotherLeadership();
    }

    /** Returns the guard for the unresolved name in an annotation. The empty name means the group's leadership. */
    public Guard of(String text) {
        String name = names.of(text);
        Guard known = name.isEmpty() ? group : named.get(name);
        return known == null ? add(name) : known;
    }

    /** Resolves the placeholders and expressions in the name that an annotation gives. */
    public String nameOf(String text) {
        return names.of(text);
    }

    /**
     * Notes that a remembered job uses this named leadership, which the coordination may therefore move. Ordinary calls
     * use {@code movable} from then on, which pins the leadership during a call.
     */
    public Guard addJob(String text, RequiredLeadership movable) {
        Guard before = of(text);
        Guard shared = new Guard(movable, before.calls, before.standing);
        named.put(names.of(text), shared);
        return shared;
    }

    /**
     * Returns the counter for the runs of jobs that are made at run time. These runs have no guard, but a shutdown ends
     * them as it ends calls.
     */
    public LeaderCalls ofRuntimeJobs() {
        return ofRuntimeJobs;
    }

    public JobPlacement placement() {
        return placement;
    }

    /** Returns whether this instance holds the leadership. The empty name means the group's leadership. */
    public boolean holds(String name) {
        Guard guard = name.isEmpty() ? group : named.get(name);
        return guard != null && guard.leadership.isHeld();
    }

    /** Makes jobs wait for this signal. Has no effect after {@link #stand}. */
    public void readyAfter(Mono<Void> signal) {
        readiness.tryEmitValue(signal);
    }

    /** Completes once the application is ready for jobs. */
    public Mono<Void> ready() {
        return readiness.asMono().flatMap(signal -> signal);
    }

    /** Makes a shutdown wait for a remembered job, until the outcome of the job's last run is recorded. */
    public void awaitAtShutdown(Mono<Void> jobEnded) {
        jobs.add(jobEnded);
        jobEnded.doFinally(signal -> jobs.remove(jobEnded)).subscribe();
    }

    /** Registers a marked method with its guard. Throws if the method's leadership cannot work in this application. */
    void require(MarkedMethod marked, boolean isSwitchedOn) {
        Guard guard = require(marked.annotation().value(), marked.method());
        CampaignPolicy standing = guard.standing;
        if (!marked.hasSchedule()) {
            guard.calls.expectDirectCalls();
        } else if (standing != null) {
            standing.addSchedule();
            if (isSwitchedOn) {
                ready().doOnSuccess(now -> standing.enable()).subscribe();
            }
        }
    }

    private Guard require(String name, Method method) {
        try {
            return of(name);
        } catch (RuntimeException refused) {
            throw new IllegalStateException(
                    "@LeaderOnly(\"" + name + "\") on " + method + " cannot work: " + refused.getMessage(), refused);
        }
    }

    private Guard add(String name) {
        NamedLeaderships all = library.get(); // before the lock, since it may make beans
        if (all == null) {
            throw new IllegalStateException(
                    "leaderships with a name need the library reactor-raft-coordination as a part of the group. Set"
                            + " reactor-raft.jobs.memory=true, or add the library to the dependencies of the application");
        }
        NamedLeaderships.Candidate candidate = all.candidate(name);
        LeaderCalls calls = group.calls.forAnotherLeadership();
        return addOnce(
                name, new Guard(candidate, calls, new CampaignPolicy(candidate, change -> between(calls, change))));
    }

    private synchronized Guard addOnce(String name, Guard added) {
        Guard known = named.putIfAbsent(name, added);
        if (known != null) {
            return known;
        }
        CampaignPolicy standing = Objects.requireNonNull(added.standing);
        placement.fit(name).subscribe(isFit -> standing.outrank(!isFit));
        if (state == State.CAMPAIGNING) {
            standing.start();
        }
        if (state == State.LEFT) {
            added.calls.close();
        }
        return added;
    }

    /** Begins the campaigns for all named leaderships. Called when the application is about to start its jobs. */
    public synchronized void stand() {
        state = State.CAMPAIGNING;
        readyAfter(Mono.empty());
        standings().forEach(CampaignPolicy::start);
    }

    /** Completes once each named leadership has a holder. */
    public Mono<Void> decided() {
        return Mono.when(
                standings().stream().map(each -> each.candidate().decided()).toList());
    }

    /**
     * Begins the shutdown, and refuses all new calls. Each named leadership is given up as soon as its own calls have
     * ended, so that one long call does not stop the jobs of other names.
     *
     * @return completes once the calls under the leadership of the group have ended
     */
    public Mono<Void> close() {
        synchronized (this) {
            state = State.LEFT;
        }
        Mono<Void> offerRemoved = placement.close();
        standings().forEach(CampaignPolicy::leave);
        ofRuntimeJobs.close();
        for (Guard guard : all()) {
            guard.calls.close();
            CampaignPolicy standing = guard.standing;
            if (standing != null) {
                guard.callsEnded()
                        .doFinally(signal -> standing.candidate().withdraw())
                        .subscribe();
            }
        }
        return group.callsEnded().and(offerRemoved);
    }

    /**
     * Completes once the calls under all leaderships, and all remembered jobs, have ended. Call {@link #close} first.
     */
    public Mono<Void> callsEnded() {
        return Mono.when(all().stream().map(Guard::callsEnded).toList()).and(Mono.when(List.copyOf(jobs)));
    }

    /**
     * Prepares a planned handover of the group's leadership, by refusing the calls under that leadership until
     * {@code over} has ended.
     *
     * @return completes once the running calls have ended, or after the limit
     */
    public Mono<Void> drainGroupCalls(Mono<Void> over, Duration limit) {
        return Mono.defer(() -> {
            group.calls.refuse();
            over.onErrorComplete().doFinally(signal -> group.calls.resume()).subscribe();
            return group.callsEnded().timeout(limit, Mono.fromRunnable(() -> warnOfACall("The handover", limit)));
        });
    }

    /** Starts a handover of the group's leadership in a gap between calls: see {@link LeaderCalls#between}. */
    public Mono<Void> betweenGroupCalls(Mono<Void> handover) {
        return between(group.calls, handover);
    }

    private Mono<Void> between(LeaderCalls calls, Mono<Void> handover) {
        return afterRunners(calls).then(calls.between(handover));
    }

    /**
     * Waits for this instance's runners, if they may call leader-only methods. The runners of the other instances have
     * skipped these calls, so after an early handover no instance would make them.
     */
    private Mono<Void> afterRunners(LeaderCalls calls) {
        return Mono.defer(() -> calls.isCalledDirectly() ? ready() : Mono.empty());
    }

    /**
     * Starts a handover to an instance with a higher priority once no call runs under the group's leadership, however
     * long that takes. Declines a successor that lacks one of this instance's jobs, because that job would either not
     * run or fetch the leadership back.
     */
    public Mono<Void> whenNoGroupCallRuns(String successor, Mono<Void> handover) {
        Mono<Void> stillDue = Mono.defer(() -> placement.canTakeOver(successor) ? handover : Mono.empty());
        return placement.canTakeOver(successor)
                ? afterRunners(group.calls).then(group.calls.whenIdle(stillDue))
                : Mono.empty();
    }

    /**
     * Waits for the calls of a membership that has ended. The next group knows nothing of the calls that still run
     * here, and would let another instance begin beside them.
     *
     * @return completes once publishers are cancelled and other methods have returned, or after the limit
     */
    public Mono<Void> awaitLostCalls(Duration limit) {
        return Mono.defer(() -> Mono.when(
                        all().stream().map(guard -> guard.calls.idle()).toList()))
                .timeout(limit, Mono.fromRunnable(() -> warnOfACall("The search for a group", limit)));
    }

    private static void warnOfACall(String waiting, Duration limit) {
        LOG.warn(
                "A @LeaderOnly method still runs after {} (reactor-raft.leader-only.stop-timeout). {} goes on, so another instance"
                        + " may run the method, too",
                limit,
                waiting);
    }

    /** Replaces the listener. */
    public void listen(CallListener calls) {
        listener = calls;
    }

    /** Reports to the listeners that a call was let through or skipped. */
    public void called(Method method, boolean runs) {
        listener.called(method, runs);
        CallListener watcher = WATCHER.get();
        if (watcher != null) {
            watcher.called(method, runs);
        }
    }

    /** Runs the task, and returns whether a guard has skipped the task's call of the method. */
    public boolean skips(Method method, Runnable task) {
        AtomicReference<@Nullable Boolean> ran = new AtomicReference<>();
        WATCHER.set((called, runs) -> {
            if (called.getName().equals(method.getName())) {
                ran.compareAndSet(null, runs);
            }
        });
        try {
            task.run();
        } finally {
            WATCHER.remove();
        }
        return Boolean.FALSE.equals(ran.get());
    }

    /** Returns whether this thread executes a leader-only call. */
    public boolean isInsideACall() {
        return group.calls.isInside(Context.empty());
    }

    public void cancelPublishers() {
        all().forEach(guard -> guard.calls.cancelPublishers());
        ofRuntimeJobs.cancelPublishers();
    }

    private synchronized List<Guard> all() {
        List<Guard> all = new ArrayList<>(named.values());
        all.add(group);
        return all;
    }

    private List<CampaignPolicy> standings() {
        return named.values().stream()
                .map(guard -> Objects.requireNonNull(guard.standing))
                .toList();
    }
}
