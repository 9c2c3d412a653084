package io.reactorraft.core;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.TermStart;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the first index of each of a log's latest terms, and the random mark of each leadership.
 *
 * <p>"Log Matching" (figure 3) rests on disks that forget nothing. Once disks were put back from copies of different moments, a term
 * may have had two leaders, and two histories agree in index and term. Their marks differ. They also tell what was compacted: a
 * snapshot holds them.
 *
 * <p>A term that is not known, or that a leader up to release 0.2 began, has no mark, and agrees with any.
 */
public final class TermStarts {

    /** Terms that are remembered; the oldest are forgotten. */
    public static final int MAX_TERMS = 100;

    /** The first entry of a leadership with a mark has no more. */
    private static final int MAX_MARK_BYTES = 16;

    private final ArrayDeque<TermStart> starts = new ArrayDeque<>();

    /** What a leader that gives marks begins its term with. Members that know of no marks apply it without effect. */
    static ByteString marked(long mark) {
        return Payload.newBuilder()
                .setKind(Payload.Kind.SETTING)
                .setTermMark(mark)
                .setRecordsCodecs(true)
                .build()
                .toByteString();
    }

    /** The mark in this entry, the first one of its term; 0: none. */
    private static long markIn(Entry first) {
        ByteString data = first.getData();
        if (first.getType() != EntryType.ENTRY_NORMAL || data.isEmpty() || data.size() > MAX_MARK_BYTES) {
            return 0;
        }
        try {
            return Payload.parseFrom(data).getTermMark();
        } catch (InvalidProtocolBufferException notOurs) {
            return 0;
        }
    }

    /** As a snapshot has them, in place of all that was known. */
    public void restore(List<TermStart> captured) {
        starts.clear();
        captured.forEach(this::add);
    }

    /** As a snapshot is to have them. */
    public List<TermStart> all() {
        return List.copyOf(starts);
    }

    /** This entry follows one of {@code previousTerm}, in place of all that stood there and after it. */
    public void append(long previousTerm, Entry entry) {
        while (!starts.isEmpty() && starts.getLast().getIndex() >= entry.getIndex()) {
            starts.removeLast();
        }
        if (entry.getTerm() != previousTerm) {
            add(TermStart.newBuilder()
                    .setTerm(entry.getTerm())
                    .setIndex(entry.getIndex())
                    .setMark(markIn(entry))
                    .build());
        }
    }

    /** The same for many, whose terms never fall. */
    void append(long previousTerm, List<Entry> entries) {
        append(previousTerm, entries.get(0));
        long last = entries.get(entries.size() - 1).getTerm();
        long before = entries.get(0).getTerm();
        for (int i = 1; before != last; i++) {
            append(before, entries.get(i));
            before = entries.get(i).getTerm();
        }
    }

    private void add(TermStart start) {
        if (starts.size() == MAX_TERMS) {
            starts.removeFirst();
        }
        starts.add(start);
    }

    /** The start of the term that the entry at {@code index}, which must not be after the end of the log, is of; null: not known. */
    @Nullable
    TermStart at(long index) {
        TermStart last = starts.peekLast();
        if (last == null || last.getIndex() <= index) {
            return last;
        }
        for (Iterator<TermStart> latest = starts.descendingIterator(); latest.hasNext(); ) {
            TermStart start = latest.next();
            if (start.getIndex() <= index) {
                return start;
            }
        }
        return null;
    }

    /** Whether this entry, the first one of its term, was written by another leader than the start that is known. */
    static boolean isOfAnotherLeader(@Nullable TermStart known, Entry first) {
        return known != null && areOfTwoLeaders(known, first.getTerm(), markIn(first));
    }

    /** Whether the two belong to one term, and to different leaderships. */
    static boolean areOfTwoLeaders(TermStart known, long term, long mark) {
        return known.getTerm() == term && known.getMark() != 0 && mark != 0 && known.getMark() != mark;
    }
}
