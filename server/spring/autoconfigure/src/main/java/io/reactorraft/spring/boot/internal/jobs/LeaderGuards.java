package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** The leaderships that {@link LeaderOnly} methods need, and the calls that run under each. This instance stands for those with a name. */
public final class LeaderGuards {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderGuards.class);

    private final LeadershipNames names;
    private final Supplier<@Nullable NamedLeaderships> library;
    private final Guard group;
    private final Map<String, Guard> named = new ConcurrentHashMap<>();
    private final Map<String, Integer> jobsByName = new HashMap<>();
    private final Set<Mono<Void>> jobs = ConcurrentHashMap.newKeySet();
    private volatile CallListener listener = (method, runs) -> {};
    private State state = State.WAITING;

    private enum State {
        WAITING,
        STANDING,
        LEFT
    }

    /** {@code candidate}: null for the leadership of the group. */
    record Guard(RequiredLeadership leadership, LeaderCalls calls, NamedLeaderships.@Nullable Candidate candidate) {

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
    }

    /** For the text in the annotation. An empty name stands for the group. */
    Guard of(String text) {
        String name = names.of(text);
        Guard known = name.isEmpty() ? group : named.get(name);
        return known == null ? add(name) : known;
    }

    /** The name of the leadership, for the text in the annotation. Empty: that of the group. */
    String nameOf(String text) {
        return names.of(text);
    }

    /** A remembered job stands for the named leadership from now on, until {@link #removeJob}. Other calls go by {@code movable}. */
    Guard addJob(String text, RequiredLeadership movable) {
        Guard standing = of(text);
        Guard shared = new Guard(movable, standing.calls, standing.candidate);
        synchronized (this) {
            named.put(names.of(text), shared);
            jobsByName.merge(names.of(text), 1, Integer::sum);
        }
        return shared;
    }

    /** Leaves the standing to the jobs of this name, so that the group can move the leadership. */
    synchronized void leaveToJobs(String text) {
        NamedLeaderships.Candidate candidate = of(text).candidate;
        if (candidate != null && state == State.STANDING && jobsByName.containsKey(names.of(text))) {
            candidate.withdraw();
        }
    }

    /** Other methods may still need the leadership. */
    synchronized void removeJob(String text) {
        NamedLeaderships.Candidate candidate = of(text).candidate;
        Integer left = jobsByName.computeIfPresent(names.of(text), (name, count) -> count == 1 ? null : count - 1);
        if (candidate != null && state == State.STANDING && left == null) {
            candidate.stand();
        }
    }

    /** A shutdown waits for a remembered job, too, until the outcome of its last run is recorded. */
    void awaitAtShutdown(Mono<Void> jobEnded) {
        jobs.add(jobEnded);
        jobEnded.doFinally(signal -> jobs.remove(jobEnded)).subscribe();
    }

    /** Refuses a name that has no effect in this application. */
    void require(String name, Method method) {
        try {
            of(name);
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
        return addOnce(name, new Guard(candidate, group.calls.besides(), candidate));
    }

    private synchronized Guard addOnce(String name, Guard added) {
        Guard known = named.putIfAbsent(name, added);
        if (known != null) {
            return known;
        }
        if (state == State.STANDING && added.candidate != null) {
            added.candidate.stand();
        }
        if (state == State.LEFT) {
            added.calls.close();
        }
        return added;
    }

    /** The application is about to start its jobs. */
    public synchronized void stand() {
        state = State.STANDING;
        candidates().forEach(NamedLeaderships.Candidate::stand);
    }

    /** Completes once each leadership with a name has an instance that leads. */
    public Mono<Void> decided() {
        return Mono.when(
                candidates().stream().map(NamedLeaderships.Candidate::decided).toList());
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
        for (Guard guard : all()) {
            guard.calls.close();
            NamedLeaderships.Candidate candidate = guard.candidate;
            if (candidate != null) {
                guard.callsEnded().doFinally(signal -> candidate.withdraw()).subscribe();
            }
        }
        return group.callsEnded();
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

    CallListener listener() {
        return listener;
    }

    /** Whether this thread runs a call. */
    public boolean isInsideACall() {
        return group.calls.isInside(Context.empty());
    }

    public void cancelPublishers() {
        all().forEach(guard -> guard.calls.cancelPublishers());
    }

    private synchronized List<Guard> all() {
        List<Guard> all = new ArrayList<>(named.values());
        all.add(group);
        return all;
    }

    private List<NamedLeaderships.Candidate> candidates() {
        List<NamedLeaderships.Candidate> found = new ArrayList<>();
        for (Guard guard : named.values()) {
            NamedLeaderships.Candidate candidate = guard.candidate;
            if (candidate != null) {
                found.add(candidate);
            }
        }
        return found;
    }
}
