package io.reactorraft.coordination.internal.serving;

import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.proto.Command;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import reactor.core.publisher.Mono;

/**
 * Locks and leaderships for programs that are not members of the group: what a server needs that offers them to its clients.
 * Thread-safe.
 *
 * <p>A client has a session, and keeps it alive by heartbeats. Once they have failed to come for the session's time, the group gives to
 * others what the session had. So the client must end its work when four fifths of that time have passed since it sent the last heartbeat
 * that was confirmed.
 *
 * <p>Errors: as {@link RaftNode#propose}. Every request may be made again, on any member. A limit of the group is {@code Overloaded}. A
 * request that can never succeed is {@code Rejected}: its number is in use for another name, or leaves one gap too many.
 */
public interface ClientSessions {

    /** Characters that the name of a lock, a leadership or a client may have. */
    int MAX_NAME = Limits.MAX_NAME;

    /**
     * Opens a session. If the answer is lost, the session ends by itself.
     *
     * @param client what the client calls itself: 1 to {@link #MAX_NAME} characters, for people who want to know who has a lock
     * @param time without a heartbeat until the session ends: 5 s to 10 min
     * @return DONE and the session
     */
    Mono<Answer> open(String client, Duration time);

    /**
     * The same, and the session remembers who opened it, once all members know version 2 of the coordination.
     *
     * @param caller stands for whoever showed a token; 0: nobody
     */
    Mono<Answer> open(String client, Duration time, long caller);

    /** The command with which {@link #open} does that, for {@link #backend}. Checks its arguments in the same way. */
    Command opening(String client, Duration time, long caller);

    /** What the group knows of a session; empty: it has ended. */
    Mono<Session> session(long session, Consistency consistency);

    /** Keeps the session alive. DONE, or ENDED. */
    Mono<Answer> heartbeat(long session);

    /** Ends a session, and gives back all that it has. DONE, or ENDED if that was done before. */
    Mono<Answer> end(long session);

    /**
     * Takes a name, or waits for it. Whoever cancels this goes on waiting in the group, until the request is made again or released.
     *
     * @param patience how long to wait; zero: take the name only if it is free
     * @return DONE and the fence; TAKEN, and the request is over; OVER; or ENDED
     */
    Mono<Answer> take(Request request, Duration patience);

    /** Gives a name back, or up waiting for it. From then on the group refuses the request, also if it arrives later. DONE, or ENDED. */
    Mono<Answer> release(Request request);

    /** Who has the name; empty: nobody. */
    Mono<Holder> holder(Kind kind, String name);

    /** Who has the lock under which a run of this job begins and ends; empty: nobody. */
    Mono<Holder> holderOfRun(String job);

    /** All sessions, and all names that are held. */
    SessionLists lists();

    /** This replica, for clients that keep their sessions as members do. It checks nothing: a wrong command may halt the group. */
    Backend backend();

    /**
     * Completes once the group uses transactions, lifetimes and compaction. Fails with {@code Overloaded} if it waits for a member.
     */
    Mono<Void> agreeOnTransactions();

    /**
     * Deletes the due keys of the store until the node ends. Call it once.
     *
     * @param firstDeadlineMillis the store's earliest deadline, asked on any thread
     * @param expire proposes the store's command at each subscription, and answers how many keys it has deleted
     */
    void keepExpiring(LongSupplier firstDeadlineMillis, Mono<Integer> expire);

    /** Fails with {@code NotLeader} once this replica may miss what the group does. Never completes. */
    Mono<Void> outOfTouch();

    /**
     * The kind of name that a session can acquire. A free leadership goes to the waiting session that has the fewest, a
     * free lock to the one that came first.
     */
    enum Kind {
        LOCK,
        LEADERSHIP
    }

    /**
     * A request for a name.
     *
     * @param number tells the requests of a session apart. Each has its own, from 1 on, and best without gaps
     */
    record Request(Kind kind, String name, long session, long number) {
        public Request {
            if (name.isEmpty() || name.length() > MAX_NAME) {
                throw new IllegalArgumentException("a name has 1 to " + MAX_NAME + " characters, got " + name.length());
            }
            if (number < 1) {
                throw new IllegalArgumentException("requests are numbered from 1 on, got " + number);
            }
        }
    }

    /**
     * A session that lives.
     *
     * @param client what it calls itself
     * @param caller who opened it; 0: not known
     * @param time without a heartbeat until the session ends
     * @param requests how many names it holds or waits for
     */
    record Session(String client, long caller, Duration time, int requests) {}

    /**
     * The result of a request.
     *
     * @param number if DONE: the session, the number of the heartbeat, or the fence
     */
    record Answer(Outcome outcome, long number) {}

    /** The kinds of answers. */
    enum Outcome {
        DONE,
        /** Somebody else has the name. */
        TAKEN,
        /** This request was refused or released before. */
        OVER,
        /** The session has ended. */
        ENDED
    }

    /**
     * The holder of a lock or leadership, and the sessions that wait for it.
     *
     * @param waiting the first 100 that wait for it
     * @param waitingCount how many there are
     */
    record Holder(Owner owner, long fence, List<Owner> waiting, int waitingCount) {}

    /**
     * A session that has a name or waits for it.
     *
     * @param client what it calls itself; the id of the member if it is one
     */
    record Owner(String client, long session, long request) {}
}
