package io.reactorraft.internal.log;

import io.reactorraft.core.Write;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot's mark, entries and HardState that are written together, and the responses that leave once they are
 * durable. Loop only.
 */
final class LogPiece {

    /** A stalled disk gathers an answer for each heartbeat of the leader. Beyond so many responses, only the latest of each kind stay. */
    static final int MAX_RESPONSES = 1024;

    private @Nullable SnapshotMetadata snapshot;
    private HardState hardState;
    private List<Entry> entries;
    private List<Message> responses;
    private long lastWrite;
    private boolean own;

    LogPiece(@Nullable SnapshotMetadata snapshot, HardState hardState, List<Entry> entries, List<Message> responses) {
        this.snapshot = snapshot;
        this.hardState = hardState;
        this.entries = entries;
        this.responses = responses;
    }

    static LogPiece of(Write write) {
        HardState state = Objects.requireNonNullElse(write.hardState(), HardState.getDefaultInstance());
        return new LogPiece(write.snapshot(), state, write.entries(), write.releases()).completing(write.number());
    }

    /** Once this piece is durable, so are the core's writes up to this number. */
    LogPiece completing(long write) {
        lastWrite = Math.max(lastWrite, write);
        return this;
    }

    /** The number of the last write of the core that this piece completes, or 0. */
    long lastWrite() {
        return lastWrite;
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
     * Adds the next piece. Its entries replace those at their indexes and all after them. A snapshot replaces all entries.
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
        if (responses.size() > MAX_RESPONSES) {
            keepLatestResponses();
        }
        completing(next.lastWrite);
        if (next.hasHardState()) {
            hardState = next.hardState;
        }
    }

    /** Keeps the latest response of each kind to each peer. It says what the earlier ones said. */
    void keepLatestResponses() {
        Map<List<Object>, Message> latest = new LinkedHashMap<>();
        for (Message response : responses) {
            List<Object> key = List.of(response.getType(), response.getTo());
            latest.remove(key);
            latest.put(key, response);
        }
        responses = new ArrayList<>(latest.values());
    }

    void removeResponses(List<Message> told) {
        responses.removeAll(told);
    }
}
