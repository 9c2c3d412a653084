package io.reactorraft.coordination.serving;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.LockTable;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.proto.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Reads the lists from the replica of one node. */
final class StateLists implements SessionLists {
    private final Group group;
    private volatile Usage counted = new Usage(0, 0, 0);

    StateLists(Group group) {
        this.group = group;
    }

    @Override
    public Mono<Page<ListedSession>> sessions(
            BiPredicate<String, Long> visible, String prefix, long after, int limit, Consistency consistency) {
        return group.read(consistency, state -> {
            List<OwnerSession> all = state.sessions().values().stream()
                    .filter(session -> visible.test(session.instance(), session.caller()))
                    .toList();
            Stream<ListedSession> sessions = all.stream()
                    .filter(session ->
                            session.id() > after && session.instance().startsWith(prefix))
                    .map(session -> new ListedSession(
                            session.id(),
                            session.instance(),
                            Duration.ofMillis(session.millis()),
                            ClientAnswers.requests(state, session.id())));
            return page(sessions, all.size(), limit);
        });
    }

    @Override
    public Mono<Page<HeldName>> names(
            Predicate<String> visible,
            ClientSessions.Kind kind,
            String prefix,
            String after,
            int limit,
            Consistency consistency) {
        return group.read(consistency, state -> {
            List<Map.Entry<String, LockTable.Holding>> all =
                    state.names(ClientRequests.kind(kind)).all().entrySet().stream()
                            .filter(held -> visible.test(held.getKey()))
                            .toList();
            Stream<HeldName> names = all.stream()
                    .filter(held ->
                            held.getKey().startsWith(prefix) && held.getKey().compareTo(after) > 0)
                    .map(held -> new HeldName(
                            held.getKey(),
                            GroupSessions.owner(state, held.getValue().owner()),
                            held.getValue().fence(),
                            held.getValue().waiting().size()));
            return page(names, all.size(), limit);
        });
    }

    private static <T> Page<T> page(Stream<T> items, int total, int limit) {
        List<T> first = items.limit(limit + 1L).toList();
        return new Page<>(first.subList(0, Math.min(limit, first.size())), total, first.size() > limit);
    }

    @Override
    public Mono<Usage> count() {
        return group.read(Consistency.STALE, state -> {
            long idle = state.sessions().keySet().stream()
                    .filter(id -> ClientAnswers.requests(state, id) == 0)
                    .count();
            int requests = state.names(Kind.LOCK).requests()
                    + state.names(Kind.LEADERSHIP).requests();
            counted = new Usage(state.sessions().size(), (int) idle, requests);
            return counted;
        });
    }

    @Override
    public Usage counted() {
        return counted;
    }

    @Override
    public int maxSessions(int version) {
        return Rules.of(version) == Rules.FIRST ? Limits.FIRST_MAX_SESSIONS : Limits.MAX_SESSIONS;
    }

    @Override
    public int maxRequests() {
        return Limits.MAX_REQUESTS;
    }
}
