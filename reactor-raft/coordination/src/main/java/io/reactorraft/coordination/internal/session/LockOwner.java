package io.reactorraft.coordination.internal.session;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.internal.backend.Backend;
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
 * This process as an owner of locks and leaderships: its requests, and the session to which they belong.
 *
 * <p>Each request is released in the end, whatever became of it. The group refuses a request that was released, even if
 * the command to acquire comes after the release. So a request that was cancelled never holds a name. Neither a request
 * nor its session is given back while work runs under the request. All state belongs to the owner's thread.
 */
public final class LockOwner implements SessionKeeper.Listener {
    /** Names that a process may have, wait for and give back at a time. */
    public static final int MAX_REQUESTS = 150_000;

    /** After so long, the log names a thread that waits for a node to catch up, and a session that cannot be opened. */
    static final Duration SILENT_WAIT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(LockOwner.class);

    private final Backend backend;
    private final Workers workers;
    private final Duration sessionTime;
    private final int maxRequests;
    private final SessionKeeper keeper;
    private final CommandQueue commands;
    private final Map<Long, LockRequest> requests = new LinkedHashMap<>(); // in the order in which they ask
    private final Set<LockRequest> lostWork = new HashSet<>(); // lost, and not yet released by their callers
    private final Disposable.Swap news = Disposables.swap();
    private long numbers;
    private boolean started;
    private @Nullable Long failsSince; // the first try that failed since the last session
    private boolean hasWarned; // since the last session
    private volatile boolean ending;
    private volatile LongConsumer sessionListener = session -> {};

    public LockOwner(Backend backend, Workers workers, Duration sessionTime, int maxRequests) {
        this.backend = backend;
        this.workers = workers;
        this.sessionTime = sessionTime;
        this.maxRequests = maxRequests;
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
                    List<LockRequest> all = List.copyOf(requests.values());
                    all.forEach(this::giveUp);
                    return Mono.when(all.stream().map(LockRequest::returned).toList())
                            .then(Mono.defer(() -> keeper.leave(stopped())));
                })
                .subscribeOn(workers.owner());
    }

    /**
     * The node has left its group, and goes on: gives the session up, and cancels all work. Requests that wait are
     * asked for again in the next group. On any thread.
     *
     * @return completes when all work has ended, also that of a session that was lost before. Nobody can cancel the work of a thread, so a
     *     thread gets the time of a session, as when its process is cut off
     */
    public Mono<Void> leaveMembership() {
        return Mono.defer(() -> {
                    keeper.leaveMembership();
                    return Mono.when(lostWork.stream()
                            .map(request -> request.thread() == null
                                    ? request.returned()
                                    : request.returned().timeout(sessionTime, Mono.empty(), workers.owner()))
                            .toList());
                })
                .subscribeOn(workers.owner());
    }

    /** Its caller releases the request then, unless the caller is a thread that has ended. */
    private void giveUp(LockRequest request) {
        request.refuse(stopped());
        Thread thread = request.thread();
        if (thread == null) {
            request.lose(stopped());
        } else if (!thread.isAlive()) {
            end(request);
        }
    }

    /** The node has ended. On any thread. */
    public void end() {
        workers.owner().schedule(() -> {
            ending = true;
            keeper.leave(stopped());
            for (LockRequest request : List.copyOf(requests.values())) {
                request.refuse(stopped());
                forget(request);
            }
        });
    }

    /** Whether the node stops, and every further request is refused. On any thread. */
    public boolean isEnding() {
        return ending;
    }

    private static RaftException.Stopped stopped() {
        return new RaftException.Stopped("the node stops, and this process gives up its locks and leaderships", null);
    }

    /** Asks for a name. Must be followed by {@link #release}. On any thread. */
    public LockRequest submit(LockRequest request) {
        workers.owner().schedule(() -> begin(request));
        return request;
    }

    /**
     * Gives a name back, or gives up waiting for it, at once. The work under the request must have ended. On any
     * thread.
     *
     * @return completes where the application may be told; never fails
     */
    public Mono<Void> release(LockRequest request) {
        return releaseForThread(request).publishOn(workers.signals());
    }

    /** As {@link #release}, but completes on the owner's thread. That is enough to wake a thread, and runs no code of the application. */
    public Mono<Void> releaseForThread(LockRequest request) {
        workers.owner().schedule(() -> end(request));
        return request.released();
    }

    /** Whether this process has the name, as far as it can know. On any thread. */
    public boolean holds(LockRequest request) {
        return request.state() == LockRequest.State.HELD && keeper.isTrusted(request.session());
    }

    /** Whether this process has lost a session, and has not had the next one for so long yet. On any thread. */
    public boolean isBackForLessThan(Duration time) {
        return keeper.isBackForLessThan(time);
    }

    /**
     * For a lost request: how long its session may still last, if an operator has freed this very lock. Never fails. On
     * any thread.
     */
    public Mono<Duration> graceIfFreed(LockRequest request) {
        Grant grant = request.grant();
        if (grant == null || !keeper.wasTakenAway(request.session())) {
            return Mono.empty();
        }
        return backend.ask(Query.newBuilder().setFreed(grant.fence()).build(), Consistency.LINEARIZABLE)
                .map(Answer::getFreed)
                .onErrorComplete()
                .filter(isFreed -> isFreed)
                .map(isFreed -> keeper.remainder());
    }

    /** The error for work that has begun under a request which this process no longer {@link #holds}. On any thread. */
    public static RaftException lostDuringWork(LockRequest request) {
        RaftException loss = Objects.requireNonNullElseGet(request.loss(), SessionKeeper::outOfTouch);
        return new RaftException.OutcomeUnknown(
                "the lock '" + request.name() + "' was lost during the work, which may have taken effect in part: "
                        + loss.getMessage(),
                loss);
    }

    private void begin(LockRequest request) {
        if (ending) {
            request.refuse(stopped());
        } else if (requests.size() >= maxRequests) {
            request.refuse(new RaftException.Overloaded(
                    "this process has or wants " + maxRequests + " locks and leaderships, and may ask for no more",
                    Duration.ofSeconds(1)));
        } else {
            add(request);
            request.patience().enforce(request, workers.owner());
            ask(request);
            if (!started) {
                explainWait(request);
            }
        }
    }

    /** No session is opened before the node has caught up with a leader. A read fails with the reason why the node has not. */
    private void explainWait(LockRequest request) {
        Mono<Throwable> obstacle = Mono.defer(() -> backend.ask(Queries.NOTHING, Consistency.LINEARIZABLE))
                .then(Mono.<Throwable>empty())
                .onErrorResume(Mono::just)
                .publishOn(workers.owner())
                .filter(why -> !started && request.state() == LockRequest.State.ASKED);
        if (!request.patience().isUnlimited()) {
            obstacle.subscribe(why -> hinder(request, why));
        }
        Thread thread = request.thread();
        if (thread != null) {
            Mono.delay(SILENT_WAIT, workers.owner())
                    .then(obstacle)
                    .takeUntilOther(request.decided())
                    .subscribe(why -> LOG.warn(
                            "Thread '{}' waits for the lock '{}', and {} cannot ask the group: {}",
                            thread.getName(),
                            request.name(),
                            backend.id(),
                            why.getMessage()));
        }
    }

    /** The group could not be asked. A caller without patience is told so. Its work has not begun, so the outcome is known. */
    private static void hinder(LockRequest request, Throwable why) {
        request.noteObstacle(why);
        if (why instanceof RaftException.OutcomeUnknown && request.ifFree()) {
            request.refuse(new RaftException.NotLeader(
                    "the group did not say whether the lock '" + request.name() + "' is free: " + why.getMessage(),
                    null));
        } else if (why instanceof RaftException.Rejected || request.ifFree()) {
            request.refuse(why);
        }
    }

    private void ask(LockRequest request) {
        long session = keeper.session();
        request.askIn(session);
        if (session != 0) {
            commands.send(
                    request.acquire(session),
                    result -> answered(request, session, result),
                    error -> failed(request, session, error));
        }
    }

    private void answered(LockRequest request, long session, Result result) {
        if (!isOpen(request, session)) {
            return;
        }
        switch (result.getOutcome()) {
            case DONE -> grant(request, result.getNumber());
            case REFUSED -> {
                request.noteTaken();
                request.refuse(new TimeoutException("the lock '" + request.name() + "' is not free"));
            }
            case NO_SESSION -> keeper.ended(session);
            default -> request.noteTaken(); // the news of the session tell when it is granted
        }
    }

    private void failed(LockRequest request, long session, Throwable error) {
        if (isOpen(request, session)) {
            hinder(request, error);
            // After Stopped, too: the state machines may have halted, and go on later.
            later(() -> {
                if (isOpen(request, session)) {
                    ask(request); // the group knows it by its number, and does not count it twice
                }
            });
        }
    }

    private static boolean isOpen(LockRequest request, long session) {
        return request.state() == LockRequest.State.ASKED && request.session() == session;
    }

    private void grant(LockRequest request, long fence) {
        if (request.state() != LockRequest.State.ASKED) {
            return;
        }
        if (keeper.isTrusted(request.session())) {
            request.grant(fence);
        } else {
            keeper.distrust(request.session()); // the process stood still
        }
    }

    private void end(LockRequest request) {
        lostWork.remove(request);
        request.end(); // first, since the end of the session may wait for this request and makes its release needless
        if (request.session() == 0 || requests.get(request.number()) != request) {
            forget(request);
        } else {
            tellReleased(request, request.session());
        }
    }

    private void tellReleased(LockRequest request, long session) {
        commands.send(request.release(session), done -> forget(request), error -> {
            request.confirmRelease(); // nobody waits longer than for one try
            later(() -> {
                if (requests.get(request.number()) == request) {
                    tellReleased(request, session);
                }
            });
        });
    }

    private void forget(LockRequest request) {
        requests.remove(request.number(), request);
        request.confirmRelease();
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
        List<LockRequest> all = List.copyOf(requests.values());
        requests.clear();
        for (LockRequest request : all) {
            if (request.state() == LockRequest.State.ASKED) {
                add(request);
                ask(request);
            }
        }
    }

    private void add(LockRequest request) {
        request.count(++numbers);
        requests.put(request.number(), request);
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
        List.copyOf(requests.values()).forEach(request -> hinder(request, why));
    }

    @Override
    public Mono<Void> lost(long session, RaftException why) {
        sessionListener.accept(0);
        news.update(null);
        commands.clear();
        List<Mono<Void>> working = new ArrayList<>();
        for (LockRequest request : List.copyOf(requests.values())) {
            if (request.state() == LockRequest.State.ASKED) {
                request.askIn(0); // the next session asks again
            } else {
                if (request.state() == LockRequest.State.HELD) {
                    lostWork.add(request);
                }
                request.lose(why);
                forget(request);
                working.add(request.returned());
            }
        }
        return Mono.when(working);
    }

    private void hear(long session, SessionNews next) {
        if (next.hasEnded()) {
            keeper.ended(session);
        } else if (next.hasGranted()) {
            LockRequest request = requests.get(next.getGranted().getRequest());
            if (request != null && request.session() == session) {
                grant(request, next.getGranted().getFence());
            }
        }
    }
}
