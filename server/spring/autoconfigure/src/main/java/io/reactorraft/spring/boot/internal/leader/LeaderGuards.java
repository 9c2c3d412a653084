package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.Leadership;
import io.reactorraft.coordination.internal.leadership.Campaign;
import io.reactorraft.coordination.internal.leadership.HeldLeadership;
import io.reactorraft.coordination.internal.leadership.LeaderThreads;
import io.reactorraft.coordination.internal.leadership.RaftTerms;
import io.reactorraft.coordination.internal.placement.JobPlacement;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.RaftLeadership;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * The registry of all leaderships that {@link LeaderOnly} methods need, with one {@link HeldLeadership} for the
 * group's leadership and one for each name. {@link LeaderOnlyInterceptor} looks the leadership up at each call.
 *
 * <p>The rest of the starter controls all leader-only work through this class. The start begins the campaigns for the
 * named leaderships. A shutdown or a handover waits here for running calls, so that they do not overlap with the calls
 * of the next leader. {@link JobPlacement} decides which leaderships this instance yields. Thread-safe.
 */
public final class LeaderGuards {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderGuards.class);

    /** The listener by which {@link #skips} observes the calls on its own thread. */
    private static final ScopedValue<CallListener> WATCHER = ScopedValue.newInstance();

    private final LeadershipNames names;
    private final Supplier<@Nullable NamedLeaderships> library;
    private final RaftTerms terms;
    private final HeldLeadership group;
    private final Map<String, Campaign> named = new ConcurrentHashMap<>();
    private final HeldLeadership ofRuntimeJobs;
    private final JobPlacement placement;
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
     * Creates the group's leadership. A named leadership is created at its first use.
     *
     * @param bean is first asked at a call, because guarded beans may be created before that bean
     * @param library supplies the named leaderships, or null if the application has no coordination
     */
    LeaderGuards(Supplier<RaftLeadership> bean, LeadershipNames names, Supplier<@Nullable NamedLeaderships> library) {
        this.names = names;
        this.library = library;
        Flux<Leadership> changes = Flux.defer(() -> bean.get().changes());
        this.terms =
                new RaftTerms(() -> bean.get().isLeader(), () -> bean.get().current(), changes, LeaderThreads.shared());
        this.group = new HeldLeadership(terms, terms.threads(), ready());
        this.ofRuntimeJobs = group.sibling(HeldLeadership.Feed.NONE);
        this.placement = new JobPlacement(this::holds, group::between, Schedulers::parallel);
    }

    /** Returns the leadership for the unresolved name in an annotation. The empty name means the group's leadership. */
    public HeldLeadership of(String text) {
        Campaign campaign = campaignOf(text);
        return campaign == null ? group : campaign.held();
    }

    /** Returns the campaign for the unresolved name in an annotation, or null for the group's leadership. */
    public @Nullable Campaign campaignOf(String text) {
        String name = names.of(text);
        Campaign known = named.get(name);
        return known != null || name.isEmpty() ? known : add(name);
    }

    public RaftTerms terms() {
        return terms;
    }

    /** Resolves the placeholders and expressions in the name that an annotation gives. */
    public String nameOf(String text) {
        return names.of(text);
    }

    /**
     * Returns the counter for the runs of jobs that are made at run time. These runs have no guard, but a shutdown ends
     * them as it ends calls.
     */
    public HeldLeadership ofRuntimeJobs() {
        return ofRuntimeJobs;
    }

    public JobPlacement placement() {
        return placement;
    }

    /** Returns whether this instance holds the leadership. The empty name means the group's leadership. */
    public boolean holds(String name) {
        HeldLeadership.Feed feed = name.isEmpty() ? terms : named.get(name);
        return feed != null && feed.isHeld();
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
        String name = marked.annotation().value();
        Campaign campaign = require(name, marked.method());
        if (!marked.hasSchedule()) {
            of(name).expectDirectCalls();
        } else if (campaign != null) {
            campaign.addSchedule();
            if (isSwitchedOn) {
                ready().doOnSuccess(now -> campaign.enable()).subscribe();
            }
        }
    }

    private @Nullable Campaign require(String name, Method method) {
        try {
            return campaignOf(name);
        } catch (RuntimeException refused) {
            throw new IllegalStateException(
                    "@LeaderOnly(\"" + name + "\") on " + method + " cannot work: " + refused.getMessage(), refused);
        }
    }

    private Campaign add(String name) {
        NamedLeaderships all = library.get(); // before the lock, since it may make beans
        if (all == null) {
            throw new IllegalStateException(
                    "leaderships with a name need a Coordination bean: do not exclude RaftCoordinationAutoConfiguration");
        }
        return addOnce(
                name, new Campaign(name, all.elections().apply(name), all.instance(), group, LeaderThreads.shared()));
    }

    private synchronized Campaign addOnce(String name, Campaign added) {
        Campaign known = named.putIfAbsent(name, added);
        if (known != null) {
            return known;
        }
        placement.fit(name).subscribe(isFit -> added.outrank(!isFit));
        if (state == State.CAMPAIGNING) {
            added.start();
        }
        if (state == State.LEFT) {
            added.close();
        }
        return added;
    }

    /** Begins the campaigns for all named leaderships. Called when the application is about to start its jobs. */
    public synchronized void stand() {
        state = State.CAMPAIGNING;
        readyAfter(Mono.empty());
        named.values().forEach(Campaign::start);
    }

    /** Completes once each named leadership has a holder. */
    public Mono<Void> decided() {
        return Mono.when(named.values().stream().map(Campaign::decided).toList());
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
        ofRuntimeJobs.close();
        named.values().forEach(Campaign::close);
        group.close();
        return group.drained().and(offerRemoved);
    }

    /**
     * Completes once the calls under all leaderships, and all remembered jobs, have ended. Call {@link #close} first.
     */
    public Mono<Void> callsEnded() {
        return Mono.when(all().map(HeldLeadership::drained).toList()).and(Mono.when(List.copyOf(jobs)));
    }

    /**
     * Prepares a planned handover of the group's leadership, by refusing the calls under that leadership until
     * {@code over} has ended.
     *
     * @return completes once the running calls have ended, or after the limit
     */
    public Mono<Void> drainGroupCalls(Mono<Void> over, Duration limit) {
        return group.drainUntil(over).timeout(limit, Mono.fromRunnable(() -> warnOfACall("The handover", limit)));
    }

    /**
     * Starts a handover to an instance with a higher priority once no call runs under the group's leadership, however
     * long that takes. Declines a successor that lacks one of this instance's jobs, because that job would either not
     * run or fetch the leadership back.
     */
    public Mono<Void> whenNoGroupCallRuns(String successor, Mono<Void> handover) {
        Mono<Void> stillDue = Mono.defer(() -> placement.canTakeOver(successor) ? handover : Mono.empty());
        return placement.canTakeOver(successor) ? group.whenIdle(stillDue) : Mono.empty();
    }

    /**
     * Waits for the calls of a membership that has ended. The next group knows nothing of the calls that still run
     * here, and would let another instance begin beside them.
     *
     * @return completes once publishers are cancelled and other methods have returned, or after the limit
     */
    public Mono<Void> awaitLostCalls(Duration limit) {
        return Mono.defer(() -> Mono.when(all().map(HeldLeadership::idle).toList()))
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
        if (WATCHER.isBound()) {
            WATCHER.get().called(method, runs);
        }
    }

    /** Runs the task, and returns whether a guard has skipped the task's call of the method. */
    public boolean skips(Method method, Runnable task) {
        AtomicReference<@Nullable Boolean> ran = new AtomicReference<>();
        CallListener watcher = (called, runs) -> {
            if (called.getName().equals(method.getName())) {
                ran.compareAndSet(null, runs);
            }
        };
        ScopedValue.where(WATCHER, watcher).run(task);
        return Boolean.FALSE.equals(ran.get());
    }

    /** Returns whether this thread executes a leader-only call. */
    public boolean isInsideACall() {
        return group.isInside(Context.empty());
    }

    public void cancelPublishers() {
        all().forEach(HeldLeadership::cancelPublishers);
        ofRuntimeJobs.cancelPublishers();
    }

    private Stream<HeldLeadership> all() {
        return Stream.concat(named.values().stream().map(Campaign::held), Stream.of(group));
    }
}
