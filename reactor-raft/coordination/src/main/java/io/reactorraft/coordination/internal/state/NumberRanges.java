package io.reactorraft.coordination.internal.state;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A set of numbers, kept as ranges that do not touch each other. */
final class NumberRanges {
    private final TreeMap<Long, Long> lastByFirst = new TreeMap<>();

    /** How many ranges there are. */
    int size() {
        return lastByFirst.size();
    }

    boolean contains(long number) {
        Map.Entry<Long, Long> range = lastByFirst.floorEntry(number);
        return range != null && number <= range.getValue();
    }

    /** Whether the number would be a range of its own. */
    boolean isApart(long number) {
        return !contains(number) && !contains(number - 1) && !contains(number + 1);
    }

    void add(long number) {
        if (!contains(number)) {
            addRange(number, number);
        }
    }

    /** Adds numbers of which the set has none. */
    void addRange(long first, long last) {
        Map.Entry<Long, Long> before = lastByFirst.floorEntry(first);
        boolean joinsBefore = before != null && before.getValue() == first - 1;
        Long lastBehind = lastByFirst.remove(last + 1);
        lastByFirst.put(joinsBefore ? before.getKey() : first, lastBehind != null ? lastBehind : last);
    }

    /** The numbers between the two lowest ranges. */
    Gap lowestGap() {
        Map.Entry<Long, Long> lowest = lastByFirst.firstEntry();
        return new Gap(lowest.getValue() + 1, lastByFirst.higherKey(lowest.getKey()) - 1);
    }

    /** Numbers that the set does not have. */
    record Gap(long first, long last) {}

    /** First and last number of each range, in their order. */
    List<Long> bounds() {
        return lastByFirst.entrySet().stream()
                .flatMap(range -> Stream.of(range.getKey(), range.getValue()))
                .toList();
    }

    /** Adds what {@link #bounds} of another set gave. */
    void restore(List<Long> bounds) {
        for (int i = 0; i < bounds.size(); i += 2) {
            lastByFirst.put(bounds.get(i), bounds.get(i + 1));
        }
    }
}
