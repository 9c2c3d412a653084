package io.reactorraft.wal.internal.groups;

import io.reactorraft.core.LogView;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The terms of a log's entries, run-length encoded. Terms rarely change, so even a long log has few runs.
 *
 * <p>Invariant: {@code base <= last}. {@code base} is the compaction point, whose term is still known. Not thread-safe.
 */
final class TermRuns {
    /** The term of each run, keyed by the run's first index. The first run starts at {@code base}. */
    private final TreeMap<Long, Long> runs = new TreeMap<>();

    private long base;
    private long last;
    private long lastTerm;
    private long lastRun; // the first index of the last run

    TermRuns() {
        reset(0, 0);
    }

    long base() {
        return base;
    }

    long last() {
        return last;
    }

    long lastTerm() {
        return lastTerm;
    }

    /** The term at {@code index}, for {@code base <= index <= last}; else {@link LogView#UNKNOWN_TERM}. */
    long term(long index) {
        if (index < base || index > last) {
            return LogView.UNKNOWN_TERM;
        }
        return index >= lastRun
                ? lastTerm
                : Objects.requireNonNull(runs.floorEntry(index)).getValue();
    }

    void append(long term) {
        last++;
        if (term != lastTerm) {
            runs.put(last, term);
            lastRun = last;
            lastTerm = term;
        }
    }

    /** Drops the entries after this index; {@code base <= after <= last}. */
    void truncate(long after) {
        if (after < base || after > last) {
            throw new IllegalArgumentException("cannot truncate after " + after + " in " + this);
        }
        runs.tailMap(after, false).clear();
        last = after;
        lastRun = runs.lastKey();
        lastTerm = Objects.requireNonNull(runs.get(lastRun));
    }

    /** Drops the prefix up to {@code upTo}; {@code base <= upTo <= last}. */
    void compact(long upTo) {
        long term = term(upTo);
        if (term == LogView.UNKNOWN_TERM) {
            throw new IllegalArgumentException("cannot compact to " + upTo + " in " + this);
        }
        runs.headMap(upTo, true).clear();
        runs.put(upTo, term);
        base = upTo;
    }

    /** Empties the log, so that the next entry follows {@code index}. */
    void reset(long index, long term) {
        runs.clear();
        runs.put(index, term);
        base = index;
        last = index;
        lastRun = index;
        lastTerm = term;
    }

    @Override
    public String toString() {
        return "log (" + base + ", " + last + "]";
    }
}
