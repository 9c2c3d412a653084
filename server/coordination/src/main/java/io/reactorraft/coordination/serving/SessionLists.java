package io.reactorraft.coordination.serving;

import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.serving.ClientSessions.Kind;
import io.reactorraft.coordination.serving.ClientSessions.Owner;
import java.time.Duration;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import reactor.core.publisher.Mono;

/** Shows operators the sessions, locks and leaderships, a page at a time. Thread-safe. Errors: as {@link RaftNode#read}. */
public interface SessionLists {

    /**
     * The visible sessions above the number {@code after} whose client's name begins with the prefix, oldest first.
     *
     * @param visible is given the client's name and the caller of each session
     */
    Mono<Page<ListedSession>> sessions(
            BiPredicate<String, Long> visible, String prefix, long after, int limit, Consistency consistency);

    /** The visible held names behind the name {@code after} that begin with the prefix, in their order. */
    Mono<Page<HeldName>> names(
            Predicate<String> visible, Kind kind, String prefix, String after, int limit, Consistency consistency);

    /** Counts what this replica has now. */
    Mono<Usage> count();

    /** What {@link #count} found last. */
    Usage counted();

    /** How many sessions the group takes under this version of its rules. */
    int maxSessions(int version);

    /** How many held names and waiting requests the group takes. */
    int maxRequests();

    /**
     * A part of a list.
     *
     * @param total how many are visible under all prefixes
     * @param more whether the list goes on behind this page
     */
    record Page<T>(List<T> items, int total, boolean more) {}

    /**
     * A session that lives.
     *
     * @param time without a heartbeat until the session ends
     * @param requests how many names it holds or waits for
     */
    record ListedSession(long id, String client, Duration time, int requests) {}

    /** A lock or a leadership, with its holder and the number of requests that wait. */
    record HeldName(String name, Owner owner, long fence, int waitingCount) {}

    /**
     * The numbers of sessions and requests that count against the group's limits.
     *
     * @param idleSessions those of the sessions that neither hold a name nor wait for one
     * @param requests names that are held, and requests that wait for one
     */
    record Usage(int sessions, int idleSessions, int requests) {}
}
