package io.reactorraft.coordination.internal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.reactorraft.coordination.internal.state.LockTable.Holding;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.StoredLifetime;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.SnapshotHeader;
import io.reactorraft.coordination.proto.SnapshotPart;
import io.reactorraft.coordination.proto.StoredEntry;
import io.reactorraft.coordination.proto.StoredHolding;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.coordination.proto.StoredSession;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;

/** Writes the state into buffers for a snapshot. {@link StateReader} reads them. On the apply thread. */
final class StateWriter {
    /** Format 2 is the same without tables, and format 1 also lacks lifetimes. */
    static final int FORMAT = 3;

    /** A buffer ends after the record that takes it to this size. */
    private static final int BUFFER_BYTES = 64 * 1024;

    private final CoordinationState state;
    private final List<ByteBuffer> buffers = new ArrayList<>();
    private SnapshotPart.Builder part = SnapshotPart.newBuilder();
    private int bytes;

    StateWriter(CoordinationState state) {
        this.state = state;
    }

    Flux<ByteBuffer> write() {
        RowSnapshot rows = state.rows().snapshot();
        FenceCounter numbers = state.numbers();
        part.setHeader(SnapshotHeader.newBuilder()
                .setFormat(FORMAT)
                .setRows(rows.tree().size())
                .setRowEpoch(rows.epoch())
                .setRowRevision(rows.revision())
                .setLifetimes(state.keys().lifetimeCount())
                .setNumber(numbers.latest())
                .setLeaps(numbers.leaps())
                .setSessions(state.sessions().size())
                .setHoldings(state.names(Kind.LOCK).all().size()
                        + state.names(Kind.LEADERSHIP).all().size())
                .setEntries(state.entries().size())
                .setJobs(state.jobs().all().size())
                .setJobsSince(state.jobs().since())
                .setJobsBeginAnew(state.jobs().beginsAnew()));
        state.sessions().values().forEach(this::add);
        for (Kind kind : List.of(Kind.LOCK, Kind.LEADERSHIP)) {
            state.names(kind).all().forEach((name, holding) -> add(kind, name, holding));
        }
        state.entries().under(ByteString.EMPTY).forEach(this::add);
        state.jobs().all().values().forEach(this::add);
        state.keys().captureLifetimes().forEach(this::add);
        flush();
        return Flux.fromIterable(buffers).concatWith(pagesOf(rows.tree()));
    }

    /** The rows are immutable and may be many, so each page is made when the node asks for it, and not on the apply thread. */
    private static Flux<ByteBuffer> pagesOf(SortedTree rows) {
        return Flux.generate(() -> rows.under(ByteString.EMPTY).iterator(), (rest, sink) -> {
            SnapshotPart.Builder page = SnapshotPart.newBuilder();
            for (int size = 0; size < BUFFER_BYTES && rest.hasNext(); ) {
                StoreView.Entry entry = rest.next();
                Versioned value = entry.value();
                var row = page.addRowsBuilder()
                        .setKey(entry.key())
                        .setValue(value.value())
                        .setRevision(value.revision());
                if (value.lifetime() != null) {
                    row.setLifetime(value.lifetime().stored());
                }
                size += entry.key().size() + value.value().size();
            }
            if (page.getRowsCount() == 0) {
                sink.complete();
            } else {
                sink.next(ByteBuffer.wrap(page.build().toByteArray()));
            }
            return rest;
        });
    }

    private void add(OwnerSession session) {
        StoredSession stored = StoredSession.newBuilder()
                .setId(session.id())
                .setInstance(session.instance())
                .setSessionMillis(session.millis())
                .setBeat(session.beat())
                .setClient(session.client())
                .setCaller(session.caller())
                .setSilentMillis(session.silentMillis())
                .setRevoked(session.isRevoked())
                .addAllClosed(session.closed().ranges())
                .build();
        part.addSessions(stored);
        count(stored);
    }

    private void add(Kind kind, String name, Holding holding) {
        StoredHolding.Builder stored =
                StoredHolding.newBuilder().setKind(kind).setName(name).setFence(holding.fence());
        add(stored, holding.owner());
        holding.waiting().forEach(request -> add(stored, request));
        StoredHolding built = stored.build();
        part.addHoldings(built);
        count(built);
    }

    private static void add(StoredHolding.Builder stored, Request request) {
        stored.addRequests(request.session()).addRequests(request.number());
    }

    private void add(StoreView.Entry entry) {
        StoredEntry stored = StoredEntry.newBuilder()
                .setKeyBytes(entry.key())
                .setValue(entry.value().value())
                .setRevision(entry.value().revision())
                .build();
        part.addEntries(stored);
        count(stored);
    }

    private void add(StoredJob job) {
        part.addJobs(job);
        count(job);
    }

    private void add(StoredLifetime lifetime) {
        part.addLifetimes(lifetime);
        count(lifetime);
    }

    private void count(MessageLite record) {
        bytes += record.getSerializedSize();
        if (bytes >= BUFFER_BYTES) {
            flush();
        }
    }

    private void flush() {
        buffers.add(ByteBuffer.wrap(part.build().toByteArray()));
        part = SnapshotPart.newBuilder();
        bytes = 0;
    }
}
