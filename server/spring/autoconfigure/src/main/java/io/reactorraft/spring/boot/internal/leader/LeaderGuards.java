package io.reactorraft.spring.boot.internal.leader;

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
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/** The leaderships that {@link LeaderOnly} methods need, and the calls that run under each. This instance stands for those with a name. */
public final class LeaderGuards {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderGuards.class);

    private static final ThreadLocal<CallListener> WATCHER = new ThreadLocal<>();

    private final LeadershipNames names;
    private final Supplier<@Nullable NamedLeaderships> library;
    private final Guard group;
    private final Map<String, Guard> named = new ConcurrentHashMap<>();
    private final LeaderCalls ofRuntimeJobs;
    private final Map<Object, JobOffer.Item> runnable = new ConcurrentHashMap<>();

    private final Sinks.One<Mono<Void>> readiness = Sinks.one();
    private final Set<Mono<Void>> jobs = ConcurrentHashMap.newKeySet();
    private volatile CallListener listener = (method, runs) -> {};
    private volatile Mono<Void> farewell = Mono.empty();
    private volatile Predicate<String> hasTheJobs = instance -> true;
    private State state = State.WAITING;

    private enum State {
        WAITING,
        STANDING,
        LEFT
    }

    /** {@code standing}: null for the leadership of the group. */
    public record Guard(
            RequiredLeadership leadership,
            LeaderCalls calls,
            @Nullable NamedStanding standing) {

        /** Work that has lost its leadership holds nobody up. */
        Mono<Void> callsEnded() {
            return leadership.isHeld() ? calls.idle() : Mono.empty();
        }
    }

    /** @param library for leaderships with a name; null: the application does not have it */
    LeaderGuards(RequiredLeadership group, LeadershipNames names, Supplier<@Nullable NamedLeaderships> library) {
        this.names = names;
        this.library = library;
        this.group = new Guard(group, new LeaderCalls(), null);
        this.ofRuntimeJobs = this.group.calls.besides();
    }

    /** For the text in the annotation. An empty name stands for the group. */
    public Guard of(String text) {
        String name = names.of(text);
        Guard known = name.isEmpty() ? group : named.get(name);
        return known == null ? add(name) : known;
    }

    /** The name of the leadership, for the text in the annotation. Empty: that of the group. */
    public String nameOf(String text) {
        return names.of(text);
    }

    /** A remembered job may stand for the named leadership from now on. Other calls go by {@code movable}. */
    public Guard addJob(String text, RequiredLeadership movable) {
        Guard before = of(text);
        Guard shared = new Guard(movable, before.calls, before.standing);
        named.put(names.of(text), shared);
        return shared;
    }

    /** The runs of jobs that are made at run time. They have no guard, but a shutdown ends them as it ends calls. */
    public LeaderCalls ofRuntimeJobs() {
        return ofRuntimeJobs;
    }

    /** While subscribed, this instance can run the job. */
    public Mono<Void> offering(JobOffer.Item job) {
        return Mono.using(
                Object::new,
                key -> {
                    runnable.put(key, job);
                    return Mono.never();
                },
                runnable::remove);
    }

    /** What this instance can run now. */
    public JobOffer offer() {
        return isClosed() ? JobOffer.NONE : new JobOffer(Set.copyOf(runnable.values()));
    }

    /** For these names, another instance can run all that this one can, and more. */
    public void outrank(Set<String> leaderships) {
        named.forEach((name, guard) -> Objects.requireNonNull(guard.standing).outrank(leaderships.contains(name)));
    }

    /** Whether this instance has the leadership; empty: that of the group. */
    public boolean holds(String name) {
        Guard guard = name.isEmpty() ? group : named.get(name);
        return guard != null && guard.leadership.isHeld();
    }

    /** Whether the shutdown has begun. */
    public synchronized boolean isClosed() {
        return state == State.LEFT;
    }

    /** Jobs wait for this signal. Without a call before {@link #stand}, they wait for nothing. */
    public void readyAfter(Mono<Void> signal) {
        readiness.tryEmitValue(signal);
    }

    /** Completes once the application is ready for jobs. */
    public Mono<Void> ready() {
        return readiness.asMono().flatMap(signal -> signal);
    }

    /** A shutdown waits for a remembered job, too, until the outcome of its last run is recorded. */
    public void awaitAtShutdown(Mono<Void> jobEnded) {
        jobs.add(jobEnded);
        jobEnded.doFinally(signal -> jobs.remove(jobEnded)).subscribe();
    }

    /** Notes a method of the application. Refuses a name that has no effect in this application. */
    void require(MarkedMethod marked, boolean isSwitchedOn) {
        Guard guard = require(marked.annotation().value(), marked.method());
        NamedStanding standing = guard.standing;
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
        LeaderCalls calls = group.calls.besides();
        return addOnce(
                name, new Guard(candidate, calls, new NamedStanding(candidate, change -> between(calls, change))));
    }

    private synchronized Guard addOnce(String name, Guard added) {
        Guard known = named.putIfAbsent(name, added);
        if (known != null) {
            return known;
        }
        if (state == State.STANDING && added.standing != null) {
            added.standing.start();
        }
        if (state == State.LEFT) {
            added.calls.close();
        }
        return added;
    }

    /** The application is about to start its jobs. */
    public synchronized void stand() {
        state = State.STANDING;
        readyAfter(Mono.empty());
        standings().forEach(NamedStanding::start);
    }

    /** Completes once each leadership with a name has an instance that leads. */
    public Mono<Void> decided() {
        return Mono.when(
                standings().stream().map(each -> each.candidate().decided()).toList());
    }

    /**
     * Takes no more calls, and gives each leadership with a name up once its own calls have ended.
     *
     * @return completes once the calls under the leadership of the group have ended
     */
    public Mono<Void> close() {
        synchronized (this) {
            state = State.LEFT;
        }
        standings().forEach(NamedStanding::leave);
        ofRuntimeJobs.close();
        for (Guard guard : all()) {
            guard.calls.close();
            NamedStanding standing = guard.standing;
            if (standing != null) {
                guard.callsEnded()
                        .doFinally(signal -> standing.candidate().withdraw())
                        .subscribe();
            }
        }
        return group.callsEnded().and(farewell);
    }

    /** After {@link #close}: completes once the calls under all leaderships have ended. */
    public Mono<Void> callsEnded() {
        return Mono.when(all().stream().map(Guard::callsEnded).toList()).and(Mono.when(List.copyOf(jobs)));
    }

    /**
     * For a planned handover of the group's leadership. Takes no calls under that leadership until {@code over} has ended.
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

    /** Subscribes to a handover that can wait, at a moment at which it breaks no call under the group's leadership off. */
    public Mono<Void> betweenGroupCalls(Mono<Void> handover) {
        return between(group.calls, handover);
    }

    private Mono<Void> between(LeaderCalls calls, Mono<Void> handover) {
        return afterRunners(calls).then(calls.between(handover));
    }

    /** The runners of the other instances have skipped their calls. So those of this instance must still find the leadership. */
    private Mono<Void> afterRunners(LeaderCalls calls) {
        return Mono.defer(() -> calls.isCalledDirectly() ? ready() : Mono.empty());
    }

    /**
     * Subscribes to a handover for a priority once no call runs under the group's leadership, however long that takes. Declines a
     * successor that lacks one of this instance's jobs: the job would not run, or would fetch the leadership back.
     */
    public Mono<Void> whenNoGroupCallRuns(String heir, Mono<Void> handover) {
        Mono<Void> stillDue = Mono.defer(() -> hasTheJobs.test(heir) ? handover : Mono.empty());
        return hasTheJobs.test(heir) ? afterRunners(group.calls).then(group.calls.whenIdle(stillDue)) : Mono.empty();
    }

    /** Says whether an instance can run all of this instance's jobs that need the group's leadership. */
    public void judgeSuccessorsBy(Predicate<String> canRunTheJobs) {
        hasTheJobs = canRunTheJobs;
    }

    /** A shutdown begins with this, and hands the group's leadership over afterwards. It limits its own time, and never fails. */
    public void atClose(Mono<Void> work) {
        farewell = work;
    }

    /**
     * For a membership that has ended, with all its leaderships. The next group knows nothing of the calls that still run here.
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

    /** A guard has let a call run, or has skipped it. */
    public void called(Method method, boolean runs) {
        listener.called(method, runs);
        CallListener watcher = WATCHER.get();
        if (watcher != null) {
            watcher.called(method, runs);
        }
    }

    /** Runs the task, and answers whether a guard has skipped its call of the method. */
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

    /** Whether this thread runs a call. */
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

    private List<NamedStanding> standings() {
        return named.values().stream()
                .map(guard -> Objects.requireNonNull(guard.standing))
                .toList();
    }
}
