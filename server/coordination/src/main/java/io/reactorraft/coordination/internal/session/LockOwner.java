package io.reactorraft.coordination.internal.session;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.backend.Backend;
import io.reactorraft.coordination.internal.state.Queries;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.SessionNews;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * This process as an owner of locks and leaderships: its claims, and the session to which they belong.
 *
 * <p>Each claim is released in the end, whatever became of it. The group refuses a claim that was released, also if the question comes
 * after the release. So a claim that was cancelled never holds a name. Neither a claim nor its session is given back while work runs under
 * the claim. All state belongs to the owner's thread.
 */
public final class LockOwner implements SessionKeeper.Listener {
    /** Names that a process may have, wait for and give back at a time. */
    public static final int MAX_CLAIMS = 150_000;

    /** After so long, the log names a thread that waits for a node to catch up, and a session that cannot be opened. */
    static final Duration SILENT_WAIT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(LockOwner.class);

    private final Backend backend;
    private final Workers workers;
    private final Duration sessionTime;
    private final int maxClaims;
    private final SessionKeeper keeper;
    private final CommandQueue commands;
    private final Map<Long, LockRequest> claims = new LinkedHashMap<>(); // in the order in which they ask
    private final Set<LockRequest> lostWork = new HashSet<>(); // lost, and not yet released by their callers
    private final Disposable.Swap news = Disposables.swap();
    private long numbers;
    private boolean started;
    private @Nullable Long failsSince; // the first try that failed since the last session
    private boolean hasWarned; // since the last session
    private volatile boolean ending;
    private volatile LongConsumer sessionListener = session -> {};

    public LockOwner(Backend backend, Workers workers, Duration sessionTime, int maxClaims) {
        this.backend = backend;
        this.workers = workers;
        this.sessionTime = sessionTime;
        this.maxClaims = maxClaims;
        this.keeper = new SessionKeeper(backend, workers, sessionTime, this);
        this.commands = new CommandQueue(backend, workers.owner());
    }

    /** The id of this instance. On any thread. */
    public String id() {
        return backend.id();
    }

    /** The listener is told each new session on the owner's thread, and 0 when a session is lost. Set before {@link #start}. */
    public void onSession(LongConsumer listener) {
        sessionListener = listener;
    }

    /** The node has caught up with a leader. On any thread. */
    public void start() {
        workers.owner().schedule(() -> {
            started = true;
            keeper.open();
        });
    }

    /**
     * The node is about to stop: cancels all work, and gives everything back. Waits for threads that have locks, since nobody can cancel
     * their work. On any thread.
     */
    public Mono<Void> leave() {
        return Mono.defer(() -> {
                    ending = true;
                    List<LockRequest> all = List.copyOf(claims.values());
                    all.forEach(this::giveUp);
                    return Mono.when(all.stream().map(LockRequest::returned).toList())
                            .then(Mono.defer(() -> keeper.leave(stopped())));
                })
                .subscribeOn(workers.owner());
    }

    /**
     * The node has left its group, and goes on: gives the session up, and cancels all work. Claims that wait are asked for again in the next
     * group. On any thread.
     *
     * @return completes when all work has ended, also that of a session that was lost before. Nobody can cancel the work of a thread, so a
     *     thread gets the time of a session, as when its process is cut off
     */
    public Mono<Void> leaveMembership() {
        return Mono.defer(() -> {
                    keeper.leaveMembership();
                    return Mono.when(lostWork.stream()
                            .map(claim -> claim.thread() == null
                                    ? claim.returned()
                                    : claim.returned().timeout(sessionTime, Mono.empty(), workers.owner()))
                            .toList());
                })
                .subscribeOn(workers.owner());
    }

    /** Its caller releases the claim then, unless the caller is a thread that has ended. */
    private void giveUp(LockRequest claim) {
        claim.refuse(stopped());
        Thread thread = claim.thread();
        if (thread == null) {
            claim.lose(stopped());
        } else if (!thread.isAlive()) {
            end(claim);
        }
    }

    /** The node has ended. On any thread. */
    public void end() {
        workers.owner().schedule(() -> {
            ending = true;
            keeper.leave(stopped());
            for (LockRequest claim : List.copyOf(claims.values())) {
                claim.refuse(stopped());
                forget(claim);
            }
        });
    }

    /** Whether the node stops, and every further claim is refused. On any thread. */
    public boolean isEnding() {
        return ending;
    }

    private static RaftException.Stopped stopped() {
        return new RaftException.Stopped("the node stops, and this process gives up its locks and leaderships", null);
    }

    /** Asks for a name. Must be followed by {@link #release}. On any thread. */
    public LockRequest claim(LockRequest claim) {
        workers.owner().schedule(() -> begin(claim));
        return claim;
    }

    /**
     * Gives a name back, or gives up waiting for it, at once. The work under the claim must have ended. On any thread.
     *
     * @return completes where the application may be told; never fails
     */
    public Mono<Void> release(LockRequest claim) {
        return releaseForThread(claim).publishOn(workers.signals());
    }

    /** As {@link #release}, but completes on the owner's thread. That is enough to wake a thread, and runs no code of the application. */
    public Mono<Void> releaseForThread(LockRequest claim) {
        workers.owner().schedule(() -> end(claim));
        return claim.released();
    }

    /** Whether this process has the name, as far as it can know. On any thread. */
    public boolean holds(LockRequest claim) {
        return claim.state() == LockRequest.State.HELD && keeper.isTrusted(claim.session());
    }

    /** Whether this process has lost a session, and has not had the next one for so long yet. On any thread. */
    public boolean isBackForLessThan(Duration time) {
        return keeper.isBackForLessThan(time);
    }

    /** For a lost claim: how long its session may still last, if an operator has freed this very lock. Never fails. On any thread. */
    public Mono<Duration> graceIfFreed(LockRequest claim) {
        Grant grant = claim.grant();
        if (grant == null || !keeper.wasTakenAway(claim.session())) {
            return Mono.empty();
        }
        return backend.ask(Query.newBuilder().setFreed(grant.fence()).build(), Consistency.LINEARIZABLE)
                .map(Answer::getFreed)
                .onErrorResume(error -> Mono.just(error instanceof RaftException.Rejected)) // as servers of 0.4 answer
                .filter(isFreed -> isFreed)
                .map(isFreed -> keeper.remainder());
    }

    /** The error for work that has begun under a claim which this process no longer {@link #holds}. On any thread. */
    public static RaftException lostDuringWork(LockRequest claim) {
        RaftException loss = Objects.requireNonNullElseGet(claim.loss(), SessionKeeper::outOfTouch);
        return new RaftException.OutcomeUnknown(
                "the lock '" + claim.name() + "' was lost during the work, which may have taken effect in part: "
                        + loss.getMessage(),
                loss);
    }

    private void begin(LockRequest claim) {
        if (ending) {
            claim.refuse(stopped());
        } else if (claims.size() >= maxClaims) {
            claim.refuse(new RaftException.Overloaded(
                    "this process has or wants " + maxClaims + " locks and leaderships, and may ask for no more",
                    Duration.ofSeconds(1)));
        } else {
            add(claim);
            claim.patience().enforce(claim, workers.owner());
            ask(claim);
            if (!started) {
                explainWait(claim);
            }
        }
    }

    /** No session is opened before the node has caught up with a leader. A read fails with the reason why the node has not. */
    private void explainWait(LockRequest claim) {
        Mono<Throwable> obstacle = Mono.defer(() -> backend.ask(Queries.NOTHING, Consistency.LINEARIZABLE))
                .then(Mono.<Throwable>empty())
                .onErrorResume(Mono::just)
                .publishOn(workers.owner())
                .filter(why -> !started && claim.state() == LockRequest.State.ASKED);
        if (!claim.patience().isUnlimited()) {
            obstacle.subscribe(why -> hinder(claim, why));
        }
        Thread thread = claim.thread();
        if (thread != null) {
            Mono.delay(SILENT_WAIT, workers.owner())
                    .then(obstacle)
                    .takeUntilOther(claim.decided())
                    .subscribe(why -> LOG.warn(
                            "Thread '{}' waits for the lock '{}', and {} cannot ask the group: {}",
                            thread.getName(),
                            claim.name(),
                            backend.id(),
                            why.getMessage()));
        }
    }

    /** The group could not be asked. A caller without patience is told so. Its work has not begun, so the outcome is known. */
    private static void hinder(LockRequest claim, Throwable why) {
        claim.noteObstacle(why);
        if (why instanceof RaftException.OutcomeUnknown && claim.ifFree()) {
            claim.refuse(new RaftException.NotLeader(
                    "the group did not say whether the lock '" + claim.name() + "' is free: " + why.getMessage(),
                    null));
        } else if (why instanceof RaftException.Rejected || claim.ifFree()) {
            claim.refuse(why);
        }
    }

    private void ask(LockRequest claim) {
        long session = keeper.session();
        claim.askIn(session);
        if (session != 0) {
            commands.send(
                    claim.acquire(session),
                    result -> answered(claim, session, result),
                    error -> failed(claim, session, error));
        }
    }

    private void answered(LockRequest claim, long session, Result result) {
        if (!isOpen(claim, session)) {
            return;
        }
        switch (result.getOutcome()) {
            case DONE -> grant(claim, result.getNumber());
            case REFUSED -> {
                claim.noteTaken();
                claim.refuse(new TimeoutException("the lock '" + claim.name() + "' is not free"));
            }
            case NO_SESSION -> keeper.ended(session);
            default -> claim.noteTaken(); // the news of the session tell when it is granted
        }
    }

    private void failed(LockRequest claim, long session, Throwable error) {
        if (isOpen(claim, session)) {
            hinder(claim, error);
            // After Stopped, too: the state machines may have halted, and go on later.
            later(() -> {
                if (isOpen(claim, session)) {
                    ask(claim); // the group knows it by its number, and does not count it twice
                }
            });
        }
    }

    private static boolean isOpen(LockRequest claim, long session) {
        return claim.state() == LockRequest.State.ASKED && claim.session() == session;
    }

    private void grant(LockRequest claim, long fence) {
        if (claim.state() != LockRequest.State.ASKED) {
            return;
        }
        if (keeper.isTrusted(claim.session())) {
            claim.grant(fence);
        } else {
            keeper.distrust(claim.session()); // the process stood still
        }
    }

    private void end(LockRequest claim) {
        lostWork.remove(claim);
        claim.end(); // first, since the end of the session may wait for this claim and makes its release needless
        if (claim.session() == 0 || claims.get(claim.number()) != claim) {
            forget(claim);
        } else {
            tellReleased(claim, claim.session());
        }
    }

    private void tellReleased(LockRequest claim, long session) {
        commands.send(claim.release(session), done -> forget(claim), error -> {
            claim.confirmRelease(); // nobody waits longer than for one try
            later(() -> {
                if (claims.get(claim.number()) == claim) {
                    tellReleased(claim, session);
                }
            });
        });
    }

    private void forget(LockRequest claim) {
        claims.remove(claim.number(), claim);
        claim.confirmRelease();
    }

    private void later(Runnable task) {
        workers.owner().schedule(task, keeper.retryNanos(), TimeUnit.NANOSECONDS);
    }

    /** Counts all anew. A number that was given up before the group heard of it would be a gap for as long as the session lasts. */
    @Override
    public void opened(long session) {
        sessionListener.accept(session);
        failsSince = null;
        hasWarned = false;
        news.update(backend.news(session)
                .retryWhen(workers.retry())
                .subscribe(next -> workers.owner().schedule(() -> hear(session, next))));
        List<LockRequest> all = List.copyOf(claims.values());
        claims.clear();
        for (LockRequest claim : all) {
            if (claim.state() == LockRequest.State.ASKED) {
                add(claim);
                ask(claim);
            }
        }
    }

    private void add(LockRequest claim) {
        claim.count(++numbers);
        claims.put(claim.number(), claim);
    }

    @Override
    public void notOpened(Throwable why) {
        long now = workers.nanoTime().getAsLong();
        long since = Objects.requireNonNullElse(failsSince, now);
        failsSince = since;
        if (!hasWarned && (why instanceof RaftException.Rejected || now - since >= SILENT_WAIT.toNanos())) {
            hasWarned = true;
            LOG.warn("{} gets no session, and keeps trying: {}", backend.id(), why.getMessage());
        }
        List.copyOf(claims.values()).forEach(claim -> hinder(claim, why));
    }

    @Override
    public Mono<Void> lost(long session, RaftException why) {
        sessionListener.accept(0);
        news.update(null);
        commands.clear();
        List<Mono<Void>> working = new ArrayList<>();
        for (LockRequest claim : List.copyOf(claims.values())) {
            if (claim.state() == LockRequest.State.ASKED) {
                claim.askIn(0); // the next session asks again
            } else {
                if (claim.state() == LockRequest.State.HELD) {
                    lostWork.add(claim);
                }
                claim.lose(why);
                forget(claim);
                working.add(claim.returned());
            }
        }
        return Mono.when(working);
    }

    private void hear(long session, SessionNews next) {
        if (next.hasEnded()) {
            keeper.ended(session);
        } else if (next.hasGranted()) {
            LockRequest claim = claims.get(next.getGranted().getRequest());
            if (claim != null && claim.session() == session) {
                grant(claim, next.getGranted().getFence());
            }
        }
    }
}
