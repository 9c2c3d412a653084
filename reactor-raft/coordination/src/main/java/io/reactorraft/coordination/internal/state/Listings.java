package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.state.LockTable.Holding;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.ListQuery;
import io.reactorraft.coordination.proto.ListedName;
import io.reactorraft.coordination.proto.ListedParty;
import io.reactorraft.coordination.proto.ListedSession;
import io.reactorraft.coordination.proto.StoredJob;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Collectors;

/** Makes the lists for an operator from the state, for the names that begin with a prefix. On the apply thread. */
public final class Listings {
    /** Items of one list. */
    public static final int MAX_ITEMS = 1_000;

    /** Of those that wait for a name, so many are listed. */
    public static final int MAX_WAITING = 10;

    private final CoordinationState state;
    private final String prefix;

    public Listings(CoordinationState state, String prefix) {
        this.state = state;
        this.prefix = prefix;
    }

    public Answer of(ListQuery.Subject subject) {
        return switch (subject) {
            case JOBS -> jobsAfter("");
            case LOCKS -> names(Kind.LOCK);
            case LEADERSHIPS -> names(Kind.LEADERSHIP);
            case SESSIONS -> sessions();
            case UNRECOGNIZED -> throw Queries.unknown();
        };
    }

    /** The total counts the jobs before {@code id}, too. */
    Answer jobsAfter(String id) {
        String after = prefix + id;
        Set<String> running =
                state.sessions().values().stream().map(OwnerSession::instance).collect(Collectors.toSet());
        List<Map.Entry<String, StoredJob>> all = withPrefix(state.jobs().all());
        Answer.Builder answer = Answer.newBuilder().setTotal(all.size());
        all.stream()
                .dropWhile(each -> !id.isEmpty() && each.getKey().compareTo(after) <= 0)
                .limit(MAX_ITEMS)
                .forEach(each -> answer.addJobs(job(each.getValue(), running)));
        return answer.build();
    }

    private StoredJob job(StoredJob stored, Set<String> running) {
        StoredJob.Builder job = stored.toBuilder()
                .setId(strip(stored.getId()))
                .setOwner(running.contains(stored.getOwner()) ? strip(stored.getOwner()) : "");
        if (stored.hasOpen()) {
            job.getOpenBuilder().setInstance(strip(stored.getOpen().getInstance()));
        }
        if (stored.hasLast()) {
            job.getLastBuilder().setInstance(strip(stored.getLast().getInstance()));
        }
        return job.build();
    }

    private Answer names(Kind kind) {
        List<Map.Entry<String, Holding>> all = withPrefix(state.names(kind).all());
        Answer.Builder answer = Answer.newBuilder().setTotal(all.size());
        all.stream().limit(MAX_ITEMS).forEach(each -> answer.addNames(name(each.getKey(), each.getValue())));
        return answer.build();
    }

    private ListedName name(String name, Holding held) {
        ListedName.Builder listed = ListedName.newBuilder()
                .setName(strip(name))
                .setFence(held.fence())
                .setWaiting(held.waiting().size())
                .addParties(party(held.owner()));
        held.waiting().stream().limit(MAX_WAITING).forEach(request -> listed.addParties(party(request)));
        return listed.build();
    }

    private ListedParty party(Request request) {
        OwnerSession session = state.sessions().get(request.session());
        return ListedParty.newBuilder()
                .setSession(request.session())
                .setInstance(session == null ? "" : strip(session.instance()))
                .build();
    }

    private Answer sessions() {
        List<OwnerSession> all = state.sessions().values().stream()
                .filter(session -> session.instance().startsWith(prefix))
                .toList();
        Answer.Builder answer = Answer.newBuilder().setTotal(all.size());
        all.stream().limit(MAX_ITEMS).forEach(session -> answer.addSessions(session(session)));
        return answer.build();
    }

    private ListedSession session(OwnerSession session) {
        return ListedSession.newBuilder()
                .setId(session.id())
                .setInstance(strip(session.instance()))
                .setSessionMillis(session.millis())
                .setClient(session.client())
                .setRevoked(session.isRevoked())
                .setRequests(state.requestsOf(session.id()))
                .build();
    }

    private <V> List<Map.Entry<String, V>> withPrefix(NavigableMap<String, V> byName) {
        return byName.tailMap(prefix).entrySet().stream()
                .takeWhile(each -> each.getKey().startsWith(prefix))
                .toList();
    }

    private String strip(String name) {
        return name.startsWith(prefix) ? name.substring(prefix.length()) : name;
    }
}
