package io.reactorraft.core;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.Payload;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds a leader's commit index back until a store outside the group has the writes. Answers, reads and watches all follow the commit
 * index, so none of them shows a write that a crash of all members could lose.
 *
 * <p>Only entries up to one of this term that a quorum holds may be stored. Raft never replaces those (§5.4), so the store need never
 * take an entry back. The thread rule of {@link RawNode} holds here too.
 */
public final class StoreGate {

    private final RaftLog log;
    private final Runnable moved;
    private long stored;
    private long storable;
    private long passed;

    StoreGate(RaftLog log, boolean hasStore, Runnable moved) {
        this.log = log;
        this.moved = moved;
        this.stored = hasStore ? 0 : Long.MAX_VALUE;
    }

    /** Whether somebody is told of this entry, and may rely on it beyond the end of the group. */
    public static boolean mustBeStored(Payload payload) {
        return switch (payload.getKind()) {
            case COMMAND, PART_COMMAND -> !payload.getEndsWithGroup();
            case SETTING -> !payload.getBody().isEmpty();
            case SKIP, UNDO, UNRECOGNIZED -> true;
            case SESSION_OPEN, SESSION_CLOSE, TARGET, CHECK, TIME, PARTS -> false;
        };
    }

    /** A quorum holds this entry of the leader's term. Returns the index up to which the leader may commit. */
    long pass(long held) {
        storable = held;
        passed = Math.max(log.commit(), Math.min(stored, held));
        while (passed < held && !mustBeStored(passed + 1)) {
            passed++;
        }
        return passed;
    }

    /** An entry that is not in memory, or cannot be read, may be a write. */
    private boolean mustBeStored(long index) {
        List<Entry> inMemory = log.slice(index, index + 1, 0);
        if (inMemory == null) {
            return true;
        }
        Entry entry = inMemory.get(0);
        if (entry.getType() != EntryType.ENTRY_NORMAL || entry.getData().isEmpty()) {
            return false;
        }
        try {
            return mustBeStored(Payload.parseFrom(entry.getData()));
        } catch (InvalidProtocolBufferException garbled) {
            return true;
        }
    }

    /** The store has all entries up to this index. A lower index than before closes the gate again. */
    public void stored(long index) {
        stored = index;
        moved.run();
    }

    /** The last entry that may be stored. */
    public long storableIndex() {
        return storable;
    }

    /** Whether a quorum holds an entry whose commit waits for the store. */
    public boolean isAwaited() {
        return Math.max(passed, stored) < storable;
    }

    /** Entries from {@code first} to {@code last}, as many as fit but at least one. Null if the first one is not in memory. */
    public @Nullable List<Entry> entries(long first, long last, long maxBytes) {
        return log.slice(first, last + 1, maxBytes);
    }
}
