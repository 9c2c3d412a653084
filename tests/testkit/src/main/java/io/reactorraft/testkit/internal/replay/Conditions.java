package io.reactorraft.testkit.internal.replay;

import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * What a state machine must not depend on, as a child JVM sets it.
 *
 * @param name says in a message how these conditions differ from the others
 * @param millis where the wall clock stands
 * @param quarter where {@code Set.of} and {@code Map.of} begin an iteration; 0 to 3
 */
record Conditions(String name, long millis, int quarter, boolean isReversed) {
    /** The hashes of each enum begin at a multiple of this, so that they do not wrap around the end of a table. */
    private static final int BUCKETS = 256;

    /** The time of the log's beginning, and one order. */
    static Conditions usual(String name) {
        return new Conditions(name, GeneratedLog.START_MILLIS, 0, false);
    }

    static Conditions atTime(long millis) {
        return new Conditions("with the clock at " + Instant.ofEpochMilli(millis), millis, 0, false);
    }

    static Conditions inOrder(int quarter, boolean isReversed) {
        return new Conditions("in another order", GeneratedLog.START_MILLIS, quarter, isReversed);
    }

    /** Only in a child JVM. */
    void set() {
        ClockAndOrder.millis = millis;
        ClockAndOrder.SALT32L = (long) quarter << 30;
        ClockAndOrder.REVERSE = isReversed;
    }

    /** A later Java may keep its clock or its order elsewhere, and then every state machine would pass. */
    static void requireEffect() {
        inOrder(0, true).set();
        List<Integer> reversed = List.copyOf(Set.of(1, 2, 3));
        inOrder(0, false).set();
        if (Instant.now().toEpochMilli() != GeneratedLog.START_MILLIS
                || reversed.equals(List.copyOf(Set.of(1, 2, 3)))) {
            throw new IllegalStateException(
                    "the test kit cannot set the clock and the order of iteration of Java " + Runtime.version());
        }
    }

    /**
     * Has hash tables list the constants of these enums in the order of their declaration, or in reverse. The JVM must number its identity
     * hashes consecutively. Random hashes would often give two constants the same order in every child.
     */
    static void orderEnums(List<String> names, boolean isReversed) {
        for (String name : names) {
            Object[] constants = constantsOf(name);
            int skipped = 0;
            while (skipped < BUCKETS && System.identityHashCode(new Object()) % BUCKETS != BUCKETS - 1) {
                skipped++;
            }
            for (int i = 0; i < constants.length; i++) {
                var _ = System.identityHashCode(constants[isReversed ? constants.length - 1 - i : i]);
            }
        }
    }

    /** An enum that was only loaded may be impossible to initialize, and then no state machine uses it. */
    private static Object[] constantsOf(String name) {
        try {
            Object[] constants = Class.forName(name).getEnumConstants();
            return constants == null ? new Object[0] : constants;
        } catch (ClassNotFoundException | LinkageError unusable) {
            return new Object[0];
        }
    }
}
