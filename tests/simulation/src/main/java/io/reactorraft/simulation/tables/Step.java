package io.reactorraft.simulation.tables;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A read of a range of keys with its result, or a write of one key. Rows, timers and idempotency keys share one range of numbers, so
 * that one sorted map is the model of all.
 *
 * @param until the first key behind the range
 */
record Step(Kind kind, long from, long until, int limit, String value) {
    static final long FIRST_TIMER = 1_000;
    static final long FIRST_ONCE = 2_000;
    static final int ALL = 99;

    /** The value of a key without a row. */
    static final String NONE = "";

    enum Kind {
        FIRST,
        LAST,
        COUNT,
        PUT
    }

    static Step get(long key, String value) {
        return new Step(Kind.FIRST, key, key + 1, 1, value.equals(NONE) ? NONE : key + "=" + value);
    }

    /** A read of a whole table. */
    static Step rows(long firstKey, String rows) {
        return new Step(Kind.FIRST, firstKey, firstKey + Program.KEYS, ALL, rows);
    }

    static Step count(long from, long until, int count) {
        return new Step(Kind.COUNT, from, until, ALL, Integer.toString(count));
    }

    static Step put(long key, String value) {
        return new Step(Kind.PUT, key, key + 1, 1, value);
    }

    static String textOf(Stream<Map.Entry<Long, String>> rows) {
        return rows.map(row -> row.getKey() + "=" + row.getValue()).collect(Collectors.joining("|"));
    }

    static Step parse(String text) {
        String[] parts = text.split(",", -1);
        return new Step(
                Kind.valueOf(parts[0]),
                Long.parseLong(parts[1]),
                Long.parseLong(parts[2]),
                Integer.parseInt(parts[3]),
                parts[4]);
    }

    @Override
    public String toString() {
        return kind + "," + from + "," + until + "," + limit + "," + value;
    }
}
