package io.reactorraft.coordination.internal.state;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.internal.store.Lifetime;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.SnapshotHeader;
import io.reactorraft.coordination.proto.SnapshotPart;
import io.reactorraft.coordination.proto.StoredHolding;
import io.reactorraft.coordination.proto.StoredSession;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads what {@link StateWriter} wrote into a state, which it empties first. A snapshot without a byte is that of a group that had no
 * coordination yet. On the apply thread.
 */
final class StateReader {
    private static final int MAX_PERCENT_OF_HEAP = 70;

    private final CoordinationState state;
    private SnapshotHeader header = SnapshotHeader.getDefaultInstance();
    private int sessions;
    private int holdings;
    private int entries;

    StateReader(CoordinationState state) {
        this.state = state;
        state.clear();
    }

    void add(ByteBuffer buffer) {
        SnapshotPart part = parse(buffer);
        if (part.hasHeader()) {
            header = part.getHeader();
            if (header.getFormat() < 1 || header.getFormat() > StateWriter.FORMAT) {
                throw new IllegalStateException("the snapshot has format " + header.getFormat()
                        + " of the coordination, and this version knows 1 to " + StateWriter.FORMAT
                        + ": run the version of the other members");
            }
            state.numbers().restore(header.getNumber(), header.getLeaps());
            state.jobs().restore(header.getJobsSince(), header.getJobsBeginAnew());
            state.rows().restore(header.getRowEpoch(), header.getRowRevision());
        }
        part.getSessionsList().forEach(this::add);
        part.getHoldingsList().forEach(this::add);
        part.getEntriesList()
                .forEach(stored -> state.keys()
                        .restore(stored.getKeyBytes(), new Versioned(stored.getValue(), stored.getRevision())));
        part.getJobsList().forEach(state.jobs()::restore);
        part.getLifetimesList().forEach(state.keys()::restore);
        for (var row : part.getRowsList()) {
            Lifetime lifetime = row.hasLifetime() ? Lifetime.of(row.getLifetime()) : null;
            state.rows().keys().restore(row.getKey(), new Versioned(row.getValue(), row.getRevision(), lifetime));
        }
        requireHeapFor(state.rows().keys().bytes(), Runtime.getRuntime().maxMemory());
        sessions += part.getSessionsCount();
        holdings += part.getHoldingsCount();
        entries += part.getEntriesCount();
    }

    /** Says why, a moment before the heap would be full. */
    static void requireHeapFor(long rowBytes, long heapBytes) {
        if (rowBytes > heapBytes / 100 * MAX_PERCENT_OF_HEAP) {
            throw new IllegalStateException(
                    "the tables take more than " + (rowBytes >> 20) + " MB, which this member's heap of "
                            + (heapBytes >> 20) + " MB cannot hold: give it the -Xmx of the other members");
        }
    }

    /** All buffers were there. */
    void end() {
        if (sessions != header.getSessions() || holdings != header.getHoldings() || entries != header.getEntries()) {
            throw new IllegalStateException("the snapshot of the coordination is damaged: it should have "
                    + header.getSessions() + " sessions, " + header.getHoldings() + " held names and "
                    + header.getEntries()
                    + " entries, and has " + sessions + ", " + holdings + " and " + entries);
        }
        require("jobs", header.getJobs(), state.jobs().all().size());
        require("lifetimes", header.getLifetimes(), state.keys().lifetimeCount());
        require("rows", header.getRows(), state.rows().keys().tree().size());
    }

    private static void require(String what, int announced, int found) {
        if (found != announced) {
            throw new IllegalStateException("the snapshot of the coordination is damaged: it should have " + announced
                    + " " + what + ", and has " + found);
        }
    }

    private void add(StoredSession stored) {
        OwnerSession session = new OwnerSession(
                stored.getId(),
                stored.getInstance(),
                stored.getSessionMillis(),
                stored.getClient(),
                stored.getBeat(),
                stored.getCaller());
        session.noteSilence(stored.getSilentMillis());
        if (stored.getRevoked()) {
            session.revoke();
        }
        session.closed().restore(stored.getClosedList());
        state.sessions().put(session.id(), session);
    }

    private void add(StoredHolding stored) {
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i + 1 < stored.getRequestsCount(); i += 2) {
            requests.add(new Request(stored.getRequests(i), stored.getRequests(i + 1)));
        }
        if (requests.isEmpty()) {
            throw new IllegalStateException(
                    "the snapshot of the coordination is damaged: nobody holds '" + stored.getName() + "'");
        }
        state.names(stored.getKind()).restore(stored.getName(), stored.getFence(), requests);
    }

    private static SnapshotPart parse(ByteBuffer buffer) {
        try {
            return SnapshotPart.parseFrom(buffer);
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalStateException(
                    "the snapshot of the coordination is damaged: a buffer cannot be read", unreadable);
        }
    }
}
