package io.reactorraft.simulation.replicas;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.Payload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The entries that the group has committed, as its disks show them, and which of them {@code skip} has undone. */
final class CommittedLog {

    /** Stands for the index of an {@code UNDO} that does not exist. */
    static final long NEVER = Long.MAX_VALUE;

    private final List<Entry> entries = new ArrayList<>();
    private final Map<Long, Long> undoneAt = new HashMap<>();

    long nextIndex() {
        return entries.size() + 1L;
    }

    /** Adds the entry at {@link #nextIndex}. Answers the index that it skips; 0: it skips none that was not skipped before. */
    long add(Entry entry) {
        entries.add(entry);
        Payload payload = payloadOf(entry);
        boolean skips = payload.getKind() == Payload.Kind.UNDO || payload.getKind() == Payload.Kind.SKIP;
        long skipped = payload.getSkippedIndex();
        if (!skips || undoneAt(skipped) != NEVER) {
            return 0;
        }
        Entry poison = entries.get((int) skipped - 1);
        long lastOfStream = Math.min(skipped + payloadOf(poison).getFollowers(), entries.size());
        for (long index = skipped; index <= lastOfStream; index++) {
            if (entries.get((int) index - 1).getTerm() == poison.getTerm()) {
                undoneAt.putIfAbsent(index, entry.getIndex());
            }
        }
        return skipped;
    }

    /** The index of the entry that skips this one, or an earlier command of its stream; {@link #NEVER} if there is none. */
    long undoneAt(long index) {
        return undoneAt.getOrDefault(index, NEVER);
    }

    /** Whether this index lies between a skipped entry and the entry that skips it. */
    boolean isAtSkip(long index) {
        return undoneAt.entrySet().stream().anyMatch(skip -> skip.getKey() <= index && index < skip.getValue());
    }

    /** The time that the leader wrote into the entry. */
    long stampMillis(long index) {
        return payloadOf(entries.get((int) index - 1)).getTimeMillis();
    }

    /** A forced cluster has lost the entries after this index. */
    void lostAfter(long index) {
        entries.subList((int) index, entries.size()).clear();
    }

    Entry entry(long index) {
        return entries.get((int) index - 1);
    }

    static Payload payloadOf(Entry entry) {
        try {
            return entry.getType() == EntryType.ENTRY_NORMAL
                    ? Payload.parseFrom(entry.getData())
                    : Payload.getDefaultInstance();
        } catch (InvalidProtocolBufferException garbled) {
            throw new IllegalStateException("the entry at index " + entry.getIndex() + " has no payload", garbled);
        }
    }
}
