package io.reactorraft.coordination.internal.state;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.HolderQuery;
import io.reactorraft.coordination.proto.InstancesQuery;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.ListQuery;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.StoredJob;
import java.util.List;

/** Makes queries, and answers them from the state, on the apply thread. */
public final class Queries {
    /** Shows whether the group can be read. */
    public static final Query NOTHING = Query.getDefaultInstance();

    /** The members of the group that have a session. A client asks for the clients of its namespace instead. */
    public static final Query INSTANCES =
            Query.newBuilder().setInstances(InstancesQuery.getDefaultInstance()).build();

    private Queries() {}

    public static Query session(long id) {
        return Query.newBuilder().setSession(id).build();
    }

    public static Query jobsAfter(String id) {
        return Query.newBuilder().setList(ListQuery.newBuilder().setAfter(id)).build();
    }

    public static Query holder(Kind kind, String name) {
        return Query.newBuilder()
                .setHolder(HolderQuery.newBuilder().setKind(kind).setName(name))
                .build();
    }

    /** A client of a later version may ask for more than this version knows. */
    public static boolean isKnown(Query query) {
        return query.getUnknownFields().asMap().isEmpty()
                && query.getHolder().getKind() != Kind.UNRECOGNIZED
                && query.getList().getSubject() != ListQuery.Subject.UNRECOGNIZED;
    }

    public static RaftException unknown() {
        return new RaftException.Rejected("this member does not know the query: upgrade the member");
    }

    /** The query must be {@linkplain #isKnown known}. */
    public static Answer answer(CoordinationState state, Query query) {
        Answer.Builder answer = Answer.newBuilder();
        return switch (query.getSubjectCase()) {
            case SESSION ->
                answer.setSessionLives(state.sessions().containsKey(query.getSession()))
                        .build();
            case HOLDER -> holder(state, query.getHolder());
            case INSTANCES ->
                answer.addAllInstances(instances(state, query.getInstances())).build();
            case JOB ->
                answer.setJobRevision(state.jobs()
                                .all()
                                .getOrDefault(query.getJob(), StoredJob.getDefaultInstance())
                                .getRevision())
                        .build();
            case SURPLUS ->
                answer.setSurplus(state.names(Kind.LEADERSHIP).isSurplus(query.getSurplus()))
                        .build();
            case FREED ->
                answer.setFreed(state.jobs().freed().has(query.getFreed())).build();
            case LIST -> list(state, query.getList());
            case SUBJECT_NOT_SET -> answer.build();
        };
    }

    private static Answer list(CoordinationState state, ListQuery query) {
        Listings lists = new Listings(state, query.getPrefix());
        return query.getSubject() == ListQuery.Subject.JOBS
                ? lists.jobsAfter(query.getAfter())
                : lists.of(query.getSubject());
    }

    private static Answer holder(CoordinationState state, HolderQuery query) {
        LockTable.Holding held = state.names(query.getKind()).get(query.getName());
        OwnerSession session =
                held == null ? null : state.sessions().get(held.owner().session());
        return held == null || session == null
                ? Answer.getDefaultInstance()
                : Answer.newBuilder()
                        .setHolder(session.instance())
                        .setFence(held.fence())
                        .build();
    }

    private static List<String> instances(CoordinationState state, InstancesQuery query) {
        return state.sessions().values().stream()
                .filter(session -> session.client() == query.getClients())
                .map(OwnerSession::instance)
                .filter(id -> id.startsWith(query.getPrefix()))
                .sorted()
                .distinct()
                .toList();
    }
}
