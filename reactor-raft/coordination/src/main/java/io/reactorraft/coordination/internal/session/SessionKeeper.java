package io.reactorraft.coordination.internal.session;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.Queries;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Keeps a session of this process with the group, which owns the process's names.
 *
 * <p>{@link SessionTrust} decides how long the session is trusted. On the owner's thread, unless a method says otherwise.
 */
final class SessionKeeper {
    /** How often a heartbeat is sent in the time of a session. */
    private static final int BEATS = 3;

    /** How often a heartbeat that failed is sent again in the time of a session. */
    private static final int RETRIES = 50;

    /** How often the end of a session is sent in the time of a session. The node's stop waits for less than a second. */
    private static final int END_TRIES = 150;

    /** The stop waits no longer for a long session. */
    private static final Duration MAX_END_PAUSE = Duration.ofMillis(100);

    /** Tries to end one session that may be unanswered at a time. */
    private static final int MAX_ENDS_IN_FLIGHT = 8;

    private static final Logger LOG = LoggerFactory.getLogger(SessionKeeper.class);

    private final Backend backend;
    private final Workers workers;
    private final long sessionNanos;
    private final Listener listener;
    private final Disposable.Swap nextBeat = Disposables.swap();
    private final Disposable.Swap nextCheck = Disposables.swap();
    private volatile long session;
    private volatile SessionTrust trust; // means nothing while there is no session
    private volatile long takenAway;
    private volatile long openedNanos;
    private volatile boolean hasLostSession;
    private final Sinks.Empty<Void> left = Sinks.empty();
    private int unsettled; // sessions that are being opened or ended
    private int membership; // counts those that have ended
    private boolean leaves;
    private @Nullable Throwable beatFailure; // since the last confirmed heartbeat

    /** A new session, and when and in which membership it was asked for. */
    private record Opened(long id, long sent, int membership) {}

    /** A listener for the events of the session, which is called on the owner's thread. */
    interface Listener {
        void opened(long session);

        /** A session could not be opened, and is tried again. */
        void notOpened(Throwable why);

        /**
         * The session owns nothing any more. Comes before the next one is opened.
         *
         * @return completes when all work of the session has ended; only then is the group told to end the session
         */
        Mono<Void> lost(long session, RaftException why);
    }

    SessionKeeper(Backend backend, Workers workers, Duration sessionTime, Listener listener) {
        this.backend = backend;
        this.workers = workers;
        this.sessionNanos = sessionTime.toNanos();
        this.listener = listener;
        this.trust = new SessionTrust(sessionTime, 0);
    }

    /** The id of the session; 0: there is none now. On any thread. */
    long session() {
        return session;
    }

    /** Whether names of the session are still this process's, by its own clock. On any thread. */
    boolean isTrusted(long id) {
        return id == session && id != 0 && trust.holdsAt(workers.nanoTime().getAsLong());
    }

    /** Whether the group has ended the session before it could expire, as it does for a lock that is freed. On any thread. */
    boolean wasTakenAway(long id) {
        return id != 0 && id == takenAway;
    }

    /** As {@link LockOwner#isBackForLessThan}. On any thread. */
    boolean isBackForLessThan(Duration time) {
        return hasLostSession && (session == 0 || workers.nanoTime().getAsLong() - openedNanos < time.toNanos());
    }

    /** From a heartbeat that is refused until the session expires. On any thread. */
    Duration remainder() {
        return Duration.ofNanos(sessionNanos - sessionNanos / BEATS);
    }

    long retryNanos() {
        return sessionNanos / RETRIES;
    }

    /** Why names are lost once the clock has ended the trust. */
    static RaftException outOfTouch() {
        return new RaftException.OutcomeUnknown("this process was out of touch with the group for too long");
    }

    void open() {
        if (leaves) {
            return;
        }
        unsettled++;
        openNext().publishOn(workers.owner()).doFinally(end -> settle()).subscribe(this::opened, error -> {
            listener.notOpened(error);
            nextBeat.update(after(retryNanos(), this::open));
        });
    }

    private Mono<Opened> openNext() {
        long sent = workers.nanoTime().getAsLong();
        int askedIn = membership;
        return backend.propose(Commands.open(backend.id(), TimeUnit.NANOSECONDS.toMillis(sessionNanos)))
                .map(result -> new Opened(result.getNumber(), sent, askedIn));
    }

    /** The group says that the session has ended. Opens the next one. */
    void ended(long id) {
        if (isTrusted(id)) {
            takenAway = id;
        }
        lose(id, new RaftException.OutcomeUnknown("the group has ended the session of this process"));
    }

    /** The session must not be trusted any longer. Opens the next one. */
    void distrust(long id) {
        Throwable cause = beatFailure;
        lose(
                id,
                cause == null
                        ? outOfTouch()
                        : new RaftException.OutcomeUnknown(
                                outOfTouch().getMessage() + ". Its heartbeat has failed: " + cause.getMessage()));
    }

    /** The next group may know nothing of this session, nor of a session that is being opened. Opens the next one there. */
    void leaveMembership() {
        membership++;
        lose(session, new RaftException.OutcomeUnknown("this instance is no longer a member of its group"));
    }

    private void lose(long id, RaftException why) {
        if (id != session || id == 0) {
            return;
        }
        if (!leaves) {
            LOG.warn(
                    "{} has lost its session, and with it all its locks and leaderships: {}",
                    backend.id(),
                    why.getMessage());
        }
        session = 0;
        hasLostSession = true;
        nextBeat.update(null);
        nextCheck.update(null);
        listener.lost(id, why).subscribe(nothing -> {}, impossible -> {}, () -> endSession(id));
        open();
    }

    /** Ends the session, and opens no other. Completes once the group has none of this process's sessions, or the node has ended. */
    Mono<Void> leave(RaftException why) {
        leaves = true;
        unsettled++;
        lose(session, why);
        nextBeat.dispose();
        nextCheck.dispose();
        settle();
        return left.asMono();
    }

    /** So that nobody has to wait until the session expires. A try that hangs with a leader that is gone does not hold up the next. */
    private void endSession(long id) {
        unsettled++;
        Duration pause = Duration.ofNanos(Math.min(sessionNanos / END_TRIES, MAX_END_PAUSE.toNanos()));
        Flux.interval(pause, pause, workers.owner())
                .onBackpressureDrop()
                .startWith(0L)
                .flatMap(attempt -> backend.propose(Commands.end(id)).onErrorComplete(), MAX_ENDS_IN_FLIGHT)
                .next()
                .takeUntilOther(backend.ended())
                .publishOn(workers.owner())
                .doFinally(end -> settle())
                .subscribe();
    }

    private void settle() {
        if (--unsettled == 0 && leaves) {
            left.tryEmitEmpty();
        }
    }

    private void opened(Opened next) {
        if (leaves || next.membership != membership) {
            endSession(next.id);
            open();
            return;
        }
        openedNanos = workers.nanoTime().getAsLong();
        trust = new SessionTrust(trust.sessionTime(), next.sent); // before other threads can see the session
        session = next.id;
        watchTrust(next.id);
        long firstBeat = next.sent + sessionNanos / BEATS; // opening may have taken most of the time that it is trusted
        nextBeat.update(after(firstBeat - workers.nanoTime().getAsLong(), () -> beat(next.id)));
        listener.opened(next.id);
    }

    /** Each heartbeat is a command of its own. One that was answered from memory would prove nothing. */
    private void beat(long id) {
        if (id != session) {
            return;
        }
        nextBeat.update(after(sessionNanos / BEATS, () -> beat(id)));
        long sent = workers.nanoTime().getAsLong();
        backend.propose(Commands.beat(id))
                .flatMap(result -> isKnownHere(id, result))
                .publishOn(workers.owner())
                .subscribe(alive -> confirm(id, alive, sent), error -> {
                    if (id == session) {
                        beatFailure = error;
                        nextBeat.update(after(retryNanos(), () -> beat(id)));
                    }
                });
    }

    /** A replica tells what is granted. So a process whose replica, or whose server, has come to a halt must lose its session. */
    private Mono<Boolean> isKnownHere(long id, Result beat) {
        return beat.getOutcome() == Outcome.DONE
                ? backend.ask(Queries.session(id), Consistency.LINEARIZABLE).map(Answer::getSessionLives)
                : Mono.just(false);
    }

    private void confirm(long id, boolean alive, long sent) {
        SessionTrust next = trust.confirmed(sent);
        if (!alive) {
            ended(id);
        } else if (id == session && !next.equals(trust)) {
            trust = next;
            watchTrust(id);
        }
    }

    private void watchTrust(long id) {
        beatFailure = null;
        nextCheck.update(after(trust.remainingNanos(workers.nanoTime().getAsLong()), () -> distrust(id)));
    }

    private Disposable after(long nanos, Runnable task) {
        return workers.owner().schedule(task, Math.max(0, nanos), TimeUnit.NANOSECONDS);
    }
}
