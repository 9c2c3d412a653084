package io.reactorraft.coordination.internal.rows;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The union of some ranges. Each operation takes logarithmic time. Not thread-safe while it is changed. */
public final class SpanSet {

    /** From the first key of each range to the first key behind it. No two ranges touch. */
    private final NavigableMap<byte[], byte[]> spans = new TreeMap<>(Arrays::compareUnsigned);

    public void add(Span span) {
        if (span.isEmpty()) {
            return;
        }
        Map.Entry<byte[], byte[]> lower = spans.floorEntry(span.from());
        byte[] from = lower != null && Arrays.compareUnsigned(lower.getValue(), span.from()) >= 0
                ? lower.getKey()
                : span.from();
        Map.Entry<byte[], byte[]> upper = spans.floorEntry(span.until());
        byte[] until = upper != null && Arrays.compareUnsigned(upper.getValue(), span.until()) > 0
                ? upper.getValue()
                : span.until();
        spans.subMap(from, true, until, true).clear();
        spans.put(from, until);
    }

    public boolean has(byte[] key) {
        Map.Entry<byte[], byte[]> lower = spans.floorEntry(key);
        return lower != null && Arrays.compareUnsigned(key, lower.getValue()) < 0;
    }

    /** Returns the range without what this set has of its beginning and of its end. */
    public Span trim(Span span) {
        Map.Entry<byte[], byte[]> lower = spans.floorEntry(span.from());
        Span rest = lower == null ? span : span.from(lower.getValue());
        Map.Entry<byte[], byte[]> upper = spans.lowerEntry(span.until());
        return upper != null && Arrays.compareUnsigned(upper.getValue(), span.until()) >= 0
                ? rest.until(upper.getKey())
                : rest;
    }
}
