package io.reactorraft.coordination.internal.state;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.state.LockTable.Holding;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.proto.Kind;
import java.util.List;

/**
 * Hashes the state, so that replicas can be compared. It is made when it is asked for, so that taking a lock costs nothing more. Members of
 * different releases compare it: never change it without a new version of the state machine.
 */
final class StateHash {
    /** Those of the store are lower. */
    private static final int DOMAIN = 100;

    private StateHash() {}

    static long of(CoordinationState state) {
        FenceCounter numbers = state.numbers();
        if (numbers.latest() == 0) { // every session, grant and entry takes a number
            return 0;
        }
        Digest digest = Digest.of(DOMAIN).add(numbers.latest()).add(numbers.leaps() ? 1 : 0);
        digest.add(state.sessions().size());
        state.sessions().values().forEach(session -> add(digest, session));
        for (Kind kind : List.of(Kind.LOCK, Kind.LEADERSHIP)) {
            digest.add(state.names(kind).all().size());
            state.names(kind).all().forEach((name, holding) -> add(digest, name, holding));
        }
        digest.add(state.entries().hash() + state.keys().lifetimeHash());
        add(digest, state.jobs());
        if (state.rows().isUsed()) {
            RowSnapshot rows = state.rows().snapshot();
            digest.add(rows.epoch())
                    .add(rows.revision())
                    .add(rows.tree().hash() + state.rows().keys().lifetimeHash());
        }
        return digest.value();
    }

    /** Adds nothing under version 1. */
    private static void add(Digest digest, JobMemory jobs) {
        if (jobs.since() != 0 || jobs.beginsAnew()) {
            digest.add(jobs.since()).add(jobs.beginsAnew() ? 1 : 0);
        }
        // The messages have no maps and no unknown fields, so their bytes are the same everywhere.
        jobs.all().values().forEach(job -> digest.add(job.toByteString()));
    }

    private static void add(Digest digest, OwnerSession session) {
        List<Long> closed = session.closed().ranges();
        digest.add(session.id())
                .add(ByteString.copyFromUtf8(session.instance()))
                .add(session.millis())
                .add(session.client() ? 1 : 0)
                .add(session.beat())
                .add(closed.size());
        closed.forEach(digest::add);
        if (session.caller() != 0 || session.silentMillis() != 0) { // never under version 1
            digest.add(session.caller()).add(session.silentMillis());
        }
        if (session.isRevoked()) { // as well
            digest.add(1);
        }
    }

    private static void add(Digest digest, String name, Holding holding) {
        digest.add(ByteString.copyFromUtf8(name))
                .add(holding.fence())
                .add(holding.waiting().size());
        add(digest, holding.owner());
        holding.waiting().forEach(request -> add(digest, request));
    }

    private static void add(Digest digest, Request request) {
        digest.add(request.session()).add(request.number());
    }
}
