package io.reactorraft.internal.log;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes that a full disk has refused, until there is room again. They are bounded by the entries that a leader has in
 * flight to this node, or that this node appended before it noticed the full disk, and by one response of each kind to
 * each peer.
 *
 * <p>None of them counts as durable, and none of their responses leaves, except votes: a node with a full disk can
 * still help to elect another one. Its term and vote are written ahead of the entries. If the log ends there, its term
 * is too high, which is safe. The commit index stays as it is meanwhile: the disk may hold other entries at those
 * indexes, which the refused ones are to replace.
 *
 * <p>Loop only.
 */
final class DiskFullRetries {

    /** Bytes of entries in one piece when they are tried again. */
    static final int MAX_PIECE_BYTES = 1 << 20;

    private final String groupId;
    private final LogStore log;
    private final TreeMap<Long, LogPiece> fresh = new TreeMap<>(); // as many as may be outstanding
    private LogPiece held = nothing();
    private boolean holds;
    private boolean votesToGive;

    DiskFullRetries(String groupId, LogStore log) {
        this.groupId = groupId;
        this.log = log;
    }

    private static LogPiece nothing() {
        return new LogPiece(null, HardState.getDefaultInstance(), List.of(), List.of());
    }

    boolean isEmpty() {
        return !holds;
    }

    boolean hasSnapshot() {
        return held.snapshot() != null;
    }

    /** Adds a piece that was refused, or that stands after a refused one. */
    void add(long number, LogPiece piece) {
        holds = true;
        fresh.put(number, piece);
    }

    /** Puts all pieces together, once no write is outstanding. Those {@code later} come last. */
    void gather(Collection<LogPiece> later) {
        votesToGive |= !fresh.isEmpty() || !later.isEmpty();
        fresh.values().forEach(held::add);
        fresh.clear();
        later.forEach(held::add);
        held.keepLatestResponses();
    }

    /**
     * Tells the core that the log before the refused entries is durable. Call it after {@link #gather}. A retry may have
     * filled the disk with its first parts, and only a snapshot of those entries can make room for the other parts.
     */
    void reportDurablePart(BiConsumer<Long, Long> writtenUpTo) {
        if (!hasSnapshot() && !held.entries().isEmpty()) {
            writtenUpTo.accept(held.lastWrite(), held.entries().get(0).getIndex() - 1);
        }
    }

    /** Takes all pieces, in order, to be written again. */
    List<LogPiece> take() {
        List<LogPiece> parts = split();
        held = nothing();
        holds = false;
        votesToGive = false;
        return parts;
    }

    /** A term and a vote that are not durable yet, with their responses; null if there are none. */
    @Nullable
    LogPiece vote() {
        if (!votesToGive) {
            return null;
        }
        HardState durable = log.hardState(groupId);
        HardState wanted = held.hasHardState() ? held.hardState() : durable;
        List<Message> votes = held.responses().stream()
                .filter(response -> isVote(response, wanted.getTerm()))
                .toList();
        boolean known =
                wanted.getTerm() == durable.getTerm() && wanted.getVote().equals(durable.getVote());
        votesToGive = !known || !votes.isEmpty();
        return votesToGive ? new LogPiece(null, committing(wanted, 0), List.of(), votes) : null;
    }

    /** That vote is durable, and its response has left. */
    void voted(LogPiece vote) {
        held.removeResponses(vote.responses());
        votesToGive = false;
    }

    private static boolean isVote(Message response, long durableTerm) {
        return (response.getType() == MessageType.MSG_VOTE_RESPONSE && response.getTerm() <= durableTerm)
                || response.getType() == MessageType.MSG_PRE_VOTE_RESPONSE;
    }

    /** The state with a commit index that the log is known to hold. */
    private HardState committing(HardState state, long snapshotIndex) {
        return state.toBuilder()
                .setCommit(Math.max(log.hardState(groupId).getCommit(), snapshotIndex))
                .build();
    }

    /**
     * The same, with as much of the commit index as these entries allow. A node must not hold a change of the members without knowing that
     * the one before it is committed: after a restart it would stand for election among members of long ago.
     */
    private HardState committingUpTo(HardState partial, List<Entry> part) {
        long last = part.get(part.size() - 1).getIndex();
        long commit = Math.min(held.hardState().getCommit(), last);
        return commit > partial.getCommit()
                ? partial.toBuilder().setCommit(commit).build()
                : partial;
    }

    /** Only the last part has the responses, and completes the core's writes. */
    private List<LogPiece> split() {
        List<LogPiece> parts = new ArrayList<>();
        SnapshotMetadata snapshot = held.snapshot();
        HardState partial = held.hasHardState()
                ? committing(held.hardState(), snapshot == null ? 0 : snapshot.getIndex())
                : held.hardState();
        if (snapshot != null && !held.entries().isEmpty()) {
            parts.add(new LogPiece(snapshot, partial, List.of(), List.of()));
            snapshot = null;
        }
        List<Entry> part = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : held.entries()) {
            if (bytes > 0 && bytes + entry.getData().size() > MAX_PIECE_BYTES) {
                parts.add(new LogPiece(null, committingUpTo(partial, part), part, List.of()));
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(entry);
            bytes += entry.getData().size();
        }
        parts.add(new LogPiece(snapshot, held.hardState(), part, held.responses()).completing(held.lastWrite()));
        return parts;
    }
}
