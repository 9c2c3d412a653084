package io.reactorraft.coordination.internal.serving;

import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.serving.ClientSessions.Owner;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.LockTable;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Shows operators the sessions, locks, leaderships and jobs in the replica of one node, a page at a time. Thread-safe.
 * Errors: as {@link RaftNode#read}.
 */
public final class SessionLists {
    private final Group group;
    private volatile Usage counted = new Usage(0, 0, 0);

    SessionLists(Group group) {
        this.group = group;
    }

    /**
     * The visible sessions above the number {@code after} that the filter finds by their client's name or their number, oldest first.
     *
     * @param visible is given the client's name and the caller of each session
     */
    public Mono<Page<ListedSession>> sessions(
            BiPredicate<String, Long> visible, Filter filter, long after, int limit, Consistency consistency) {
        return group.read(consistency, state -> {
            List<OwnerSession> all = state.sessions().values().stream()
                    .filter(session -> visible.test(session.instance(), session.caller()))
                    .toList();
            Stream<ListedSession> sessions = all.stream()
                    .filter(session -> session.id() > after && filter.finds(session.instance(), session.id()))
                    .map(session -> new ListedSession(
                            session.id(),
                            session.instance(),
                            Duration.ofMillis(session.millis()),
                            state.requestsOf(session.id())));
            return page(sessions, all.size(), limit);
        });
    }

    /** The visible held names behind the name {@code after} that the filter finds by their name, holder or session, in their order. */
    public Mono<Page<HeldName>> names(
            Predicate<String> visible,
            ClientSessions.Kind kind,
            Filter filter,
            String after,
            int limit,
            Consistency consistency) {
        return group.read(consistency, state -> {
            List<Map.Entry<String, LockTable.Holding>> all =
                    state.names(ClientRequests.kind(kind)).all().entrySet().stream()
                            .filter(held -> visible.test(held.getKey()))
                            .toList();
            Stream<HeldName> names = all.stream()
                    .filter(held -> held.getKey().compareTo(after) > 0)
                    .map(held -> heldName(state, held.getKey(), held.getValue()))
                    .filter(held -> filter.finds(
                            held.name(), held.owner().client(), held.owner().session()));
            return page(names, all.size(), limit);
        });
    }

    private static HeldName heldName(CoordinationState state, String name, LockTable.Holding held) {
        OwnerSession session = state.sessions().get(held.owner().session());
        Duration endsWithin = session == null || state.owners().lives(session.id())
                ? null
                : Duration.ofSeconds(Math.ceilDiv(Math.max(0, session.millis() - session.silentMillis()), 1_000));
        return new HeldName(
                name,
                GroupSessions.owner(state, held.owner()),
                held.fence(),
                held.waiting().size(),
                endsWithin);
    }

    /**
     * The visible jobs behind the id {@code after} that the filter finds by their id or owner, in their order. An owner without a session
     * is left out.
     */
    public Mono<Page<ListedJob>> jobs(
            Predicate<String> visible, Filter filter, String after, int limit, Consistency consistency) {
        return group.read(consistency, state -> {
            Set<String> running = state.sessions().values().stream()
                    .map(OwnerSession::instance)
                    .collect(Collectors.toSet());
            List<StoredJob> all = state.jobs().all().values().stream()
                    .filter(job -> visible.test(job.getId()))
                    .toList();
            Stream<ListedJob> jobs = all.stream()
                    .filter(job -> job.getId().compareTo(after) > 0)
                    .map(job -> running.contains(job.getOwner())
                            ? job
                            : job.toBuilder().clearOwner().build())
                    .filter(job -> filter.finds(job.getId(), job.getOwner()))
                    .map(job -> new ListedJob(job, state.jobs().plannedRetry(job)));
            return page(jobs, all.size(), limit);
        });
    }

    private static <T> Page<T> page(Stream<T> items, int total, int limit) {
        List<T> first = items.limit(limit + 1L).toList();
        return new Page<>(first.subList(0, Math.min(limit, first.size())), total, first.size() > limit);
    }

    /** Counts what this replica has now. */
    public Mono<Usage> count() {
        return group.read(Consistency.STALE, state -> {
            long idle = state.sessions().keySet().stream()
                    .filter(id -> state.requestsOf(id) == 0)
                    .count();
            int requests = state.names(Kind.LOCK).requests()
                    + state.names(Kind.LEADERSHIP).requests();
            counted = new Usage(state.sessions().size(), (int) idle, requests);
            return counted;
        });
    }

    /** What {@link #count} found last. */
    public Usage counted() {
        return counted;
    }

    /** How many sessions the group takes under this version of its rules. */
    public int maxSessions(int version) {
        return Rules.of(version) == Rules.FIRST ? Limits.FIRST_MAX_SESSIONS : Limits.MAX_SESSIONS;
    }

    /** How many held names and waiting requests the group takes. */
    public int maxRequests() {
        return Limits.MAX_REQUESTS;
    }

    /**
     * Narrows a list.
     *
     * @param prefix what the name of an item begins with
     * @param search what its name or one of its details contains, in any case of letters
     */
    public record Filter(String prefix, String search) {
        public Filter {
            search = search.toLowerCase(Locale.ROOT);
        }

        private boolean finds(String name, Object... details) {
            return name.startsWith(prefix)
                    && (search.isEmpty() || isIn(name) || Stream.of(details).anyMatch(this::isIn));
        }

        private boolean isIn(Object text) {
            return text.toString().toLowerCase(Locale.ROOT).contains(search);
        }
    }

    /**
     * A part of a list.
     *
     * @param total how many are visible under all prefixes
     * @param more whether the list goes on behind this page
     */
    public record Page<T>(List<T> items, int total, boolean more) {}

    /**
     * A job.
     *
     * @param retryMillis when its owner plans to retry the last run, or 0
     */
    public record ListedJob(StoredJob stored, long retryMillis) {}

    /**
     * A session that lives.
     *
     * @param time without a heartbeat until the session ends
     * @param requests how many names it holds or waits for
     */
    public record ListedSession(long id, String client, Duration time, int requests) {}

    /**
     * A lock or a leadership, with its holder and the number of requests that wait.
     *
     * @param endsWithin null unless an operator has freed one of the session's locks. Then the name stays held until the session ends, and
     *     this is the session's time without the silence that the log has noted
     */
    public record HeldName(
            String name,
            Owner owner,
            long fence,
            int waitingCount,
            @Nullable Duration endsWithin) {}

    /**
     * The numbers of sessions and requests that count against the group's limits.
     *
     * @param idleSessions those of the sessions that neither hold a name nor wait for one
     * @param requests names that are held, and requests that wait for one
     */
    public record Usage(int sessions, int idleSessions, int requests) {}
}
