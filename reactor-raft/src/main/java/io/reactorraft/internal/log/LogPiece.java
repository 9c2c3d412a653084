package io.reactorraft.internal.log;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot's mark, entries and HardState that are written together, and the responses that leave once they are
 * durable. Loop only.
 */
final class LogPiece {
    private @Nullable SnapshotMetadata snapshot;
    private HardState hardState;
    private List<Entry> entries;
    private List<Message> responses;
    private boolean own;

    LogPiece(@Nullable SnapshotMetadata snapshot, HardState hardState, List<Entry> entries, List<Message> responses) {
        this.snapshot = snapshot;
        this.hardState = hardState;
        this.entries = entries;
        this.responses = responses;
    }

    /** Reads it from the core's message to the log. */
    static LogPiece of(Message work) {
        HardState state = work.getTerm() == 0 && work.getCommit() == 0
                ? HardState.getDefaultInstance()
                : HardState.newBuilder()
                        .setTerm(work.getTerm())
                        .setVote(work.getVote())
                        .setCommit(work.getCommit())
                        .build();
        return new LogPiece(
                work.hasSnapshot() ? work.getSnapshot() : null, state, work.getEntriesList(), work.getResponsesList());
    }

    @Nullable
    SnapshotMetadata snapshot() {
        return snapshot;
    }

    HardState hardState() {
        return hardState;
    }

    List<Entry> entries() {
        return entries;
    }

    List<Message> responses() {
        return responses;
    }

    boolean hasHardState() {
        return !hardState.equals(HardState.getDefaultInstance());
    }

    /** The end of the log once this is written, which ended at {@code before}. */
    long endsAt(long before) {
        SnapshotMetadata installed = snapshot;
        return !entries.isEmpty()
                ? entries.get(entries.size() - 1).getIndex()
                : installed == null ? before : installed.getIndex();
    }

    /** Whether it replaces a part of a log that ends at {@code last}. */
    boolean replaces(long last) {
        return snapshot != null || (!entries.isEmpty() && entries.get(0).getIndex() <= last);
    }

    /** Whether the next piece goes on where this one ends. */
    boolean isFollowedBy(LogPiece next) {
        return next.snapshot == null
                && (entries.isEmpty()
                        || next.entries.isEmpty()
                        || entries.get(entries.size() - 1).getIndex() + 1
                                == next.entries.get(0).getIndex());
    }

    /**
     * Adds the next piece. Its entries replace those at their indexes and all after: "delete the existing entry and
     * all that follow it" (figure 2). A snapshot replaces all entries.
     */
    void add(LogPiece next) {
        if (!own) {
            own = true;
            entries = new ArrayList<>(entries);
            responses = new ArrayList<>(responses);
        }
        if (next.snapshot != null) {
            snapshot = next.snapshot;
            entries.clear();
        }
        if (!entries.isEmpty() && !next.entries.isEmpty()) {
            long kept = next.entries.get(0).getIndex() - entries.get(0).getIndex();
            if (kept < entries.size()) {
                entries.subList((int) Math.max(kept, 0), entries.size()).clear();
            }
        }
        entries.addAll(next.entries);
        responses.addAll(next.responses);
        if (next.hasHardState()) {
            hardState = next.hardState;
        }
    }

    /** Keeps the latest response of each kind to each peer. It says what the earlier ones said. */
    void keepLatestResponses() {
        Map<List<Object>, Message> latest = new LinkedHashMap<>();
        for (Message response : responses) {
            List<Object> key = List.of(response.getType(), response.getTo(), response.hasSnapshot());
            latest.remove(key);
            latest.put(key, response);
        }
        responses = new ArrayList<>(latest.values());
    }

    void removeResponses(List<Message> told) {
        responses.removeAll(told);
    }
}
