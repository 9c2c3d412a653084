package io.reactorraft.quorum;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The voters who must agree, as one or more sides. A decision needs more than half of each side. There are two sides while the
 * membership is joint, so that neither the old voters nor the new voters can decide alone (§6).
 *
 * <p>Commits, votes, reads, leases and the leader's check of its followers all ask the one question of {@link #reached}.
 *
 * @param sides the voters of each side; an empty side has no say
 */
public record Quorum(List<List<String>> sides) {

    /** What a quorum without voters has reached. */
    public static final long EVERYTHING = Long.MAX_VALUE;

    public Quorum {
        sides = sides.stream()
                .filter(side -> !side.isEmpty())
                .map(side -> side.stream().distinct().toList())
                .toList();
    }

    /** The highest value that more than half of each side have reached. */
    public long reached(ToLongFunction<String> valueOfVoter) {
        long reached = EVERYTHING;
        for (List<String> side : sides) {
            long[] values = new long[side.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = valueOfVoter.applyAsLong(side.get(i));
            }
            Arrays.sort(values);
            long lowerMedian = values[(values.length - 1) / 2];
            reached = Math.min(reached, lowerMedian);
        }
        return reached;
    }

    /** Whether the condition holds for more than half of each side. */
    public boolean agrees(Predicate<String> condition) {
        return reached(voter -> condition.test(voter) ? 1 : 0) > 0;
    }
}
