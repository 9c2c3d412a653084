package io.reactorraft.benchmarks.results;

import io.reactorraft.benchmarks.load.ResultLine;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** How one system stands against another. Each ratio is of two neighbouring turns, so that the machine's mood cancels out. */
public final class Ratios {
    private Ratios() {}

    /**
     * The median ratio, and in parentheses the range without the lowest and the highest fifth.
     *
     * @param ours the turns of one system, in the order of {@code theirs}
     */
    public static String of(List<ResultLine> ours, List<ResultLine> theirs, String key) {
        return summary(IntStream.range(0, Math.min(ours.size(), theirs.size()))
                .mapToDouble(
                        turn -> ours.get(turn).number(key) / theirs.get(turn).number(key)));
    }

    /** The median of the finite values, with the same range as that of {@link #of}. */
    public static String summary(DoubleStream values) {
        double[] sorted = values.filter(Double::isFinite).sorted().toArray();
        if (sorted.length == 0) {
            return ResultTable.decimals(Double.NaN, 2);
        }
        int left = sorted.length / 5;
        double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
        return ResultTable.decimals(median, 2) + " (" + ResultTable.decimals(sorted[left], 2) + " to "
                + ResultTable.decimals(sorted[sorted.length - 1 - left], 2) + ")";
    }
}
