package io.reactorraft.coordination.internal.state;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.state.LockTable.Holding;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.StoredJob;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Hashes the state, so that replicas can be compared. It is made when it is asked for, so that a write costs nothing more. Sessions and
 * locks change in place, so the apply thread hashes them, within their {@code Limits}. The map, the jobs and the rows are immutable, and
 * another thread reads them.
 */
final class StateHash {
    /** Members of different releases compare their hashes. So raise this if the same state gets another hash. */
    static final long SHAPE = 1;

    /** Those of the store are lower. */
    private static final int DOMAIN = 100;

    private StateHash() {}

    static LongSupplier capture(CoordinationState state) {
        FenceCounter numbers = state.numbers();
        if (numbers.latest() == 0) { // every session, grant and entry takes a number
            return () -> 0;
        }
        Digest digest = Digest.of(DOMAIN).add(numbers.latest()).add(numbers.leaps() ? 1 : 0);
        digest.add(state.sessions().size());
        state.sessions().values().forEach(session -> add(digest, session));
        for (Kind kind : List.of(Kind.LOCK, Kind.LEADERSHIP)) {
            digest.add(state.names(kind).all().size());
            state.names(kind).all().forEach((name, holding) -> add(digest, name, holding));
        }
        LongSupplier entries = capture(state.keys());
        long jobsSince = state.jobs().since();
        boolean jobsBeginAnew = state.jobs().beginsAnew();
        List<StoredJob> jobs = List.copyOf(state.jobs().all().values());
        RowSnapshot position = state.rows().isUsed() ? state.rows().snapshot() : null;
        LongSupplier rows = capture(state.rows().keys());
        return () -> {
            digest.add(entries.getAsLong());
            if (jobsSince != 0 || jobsBeginAnew) { // never under version 1
                digest.add(jobsSince).add(jobsBeginAnew ? 1 : 0);
            }
            // The messages have no maps and no unknown fields, so their bytes are the same everywhere.
            jobs.forEach(job -> digest.add(job.toByteString()));
            if (position != null) {
                digest.add(position.epoch()).add(position.revision()).add(rows.getAsLong());
            }
            return digest.value();
        };
    }

    private static LongSupplier capture(KeyTable keys) {
        SortedTree tree = keys.tree();
        long ofLifetimes = keys.lifetimeHash();
        return () -> tree.hash() + ofLifetimes;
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
