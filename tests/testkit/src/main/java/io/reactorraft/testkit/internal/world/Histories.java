package io.reactorraft.testkit.internal.world;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives each sequence of commands a number, so that any two of them can be compared. 0: no command. One thread. */
public final class Histories {

    /** A sequence without its last command, and that command. */
    private record Step(long before, long command) {}

    private final Map<Step, Long> numbers = new HashMap<>();
    private final List<Long> before = new ArrayList<>(List.of(0L));
    private final List<Integer> lengths = new ArrayList<>(List.of(0));

    /** The sequence with one command more. */
    public long after(long history, long command) {
        return numbers.computeIfAbsent(new Step(history, command), next -> {
            before.add(history);
            lengths.add(length(history) + 1);
            return before.size() - 1L;
        });
    }

    public int length(long history) {
        return lengths.get((int) history);
    }

    /** Whether one of the two is the beginning of the other. */
    public boolean agree(long one, long other) {
        long longer = length(one) > length(other) ? one : other;
        long shorter = longer == one ? other : one;
        while (length(longer) > length(shorter)) {
            longer = before.get((int) longer);
        }
        return longer == shorter;
    }
}
