package io.reactorraft.testkit.internal.world;

import io.reactorraft.proto.Entry;
import java.util.Arrays;
import java.util.List;

/** The terms of a log as its node handed it to the disk, synced or not. */
final class HandedLog {
    private long[] terms = new long[256];
    long base;
    private long baseTerm;
    private int count;
    long term;
    String vote = "";
    long ledTerm; // by this start of the process; 0: none
    long offered; // to others, in that term
    private long firstOfLedTerm = Long.MAX_VALUE; // the lowest index of that term among the offered entries
    long commit;

    long last() {
        return base + count;
    }

    void leads(long newTerm) {
        if (newTerm != ledTerm) {
            offered = 0;
            firstOfLedTerm = Long.MAX_VALUE;
        }
        ledTerm = newTerm;
    }

    /** The leader sends these entries, which follow this index. */
    void offers(long previousIndex, List<Entry> sent) {
        offered = Math.max(offered, previousIndex + sent.size());
        sent.stream()
                .filter(entry -> entry.getTerm() == ledTerm)
                .findFirst()
                .ifPresent(first -> firstOfLedTerm = Math.min(firstOfLedTerm, first.getIndex()));
    }

    /** -1: not held. */
    long termAt(long index) {
        if (index == base) {
            return baseTerm;
        }
        return index < base || index > last() ? -1 : terms[(int) (index - base - 1)];
    }

    /** As {@link #termAt}, up to {@link #knownLast}. */
    long knownTermAt(long index) {
        return index > last() && index <= knownLast() ? ledTerm : termAt(index);
    }

    /**
     * As {@link #last}, but a leader's log also has the entries of its own term that it has sent and not yet handed to its disk (thesis
     * §10.2.1). They count only if they follow the handed entries without a gap: a full disk may have refused entries of earlier terms.
     */
    long knownLast() {
        return ledTerm == term && firstOfLedTerm <= last() + 1 ? Math.max(last(), offered) : last();
    }

    void append(List<Entry> appended) {
        if (appended.isEmpty()) {
            return;
        }
        count = (int) Math.max(0, Math.min(count, appended.get(0).getIndex() - base - 1));
        if (count + appended.size() > terms.length) {
            terms = Arrays.copyOf(terms, (count + appended.size()) * 2);
        }
        for (Entry entry : appended) {
            terms[count++] = entry.getTerm();
        }
    }

    void compact(long upTo) {
        baseTerm = termAt(upTo);
        int gone = (int) (upTo - base);
        System.arraycopy(terms, gone, terms, 0, count - gone);
        count -= gone;
        base = upTo;
    }

    void reset(long newBase, long newBaseTerm) {
        base = newBase;
        baseTerm = newBaseTerm;
        count = 0;
    }
}
