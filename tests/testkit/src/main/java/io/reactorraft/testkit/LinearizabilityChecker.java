package io.reactorraft.testkit;

import io.reactorraft.testkit.Verdict.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks whether a concurrent history is linearizable (Herlihy and Wing, 1990). It is linearizable if each operation
 * can be assigned an instant between its call and its return, such that running the operations sequentially in that
 * order produces the same responses.
 *
 * <p>Keys are checked independently, because a history is linearizable exactly if it is linearizable for each key. The
 * problem is NP-complete, so the result is undecided after {@code maxConfigurations} combinations on one key.
 *
 * <p>Immutable and thread-safe. A check runs on the calling thread and may be slow, so never run it on a non-blocking
 * thread.
 *
 * <p>The search is the algorithm of Wing and Gong with Lowe's memoization. An operation with an unknown outcome may
 * have taken effect at any time after it started. A failed check shows the smallest part of the history that is not
 * linearizable.
 */
public final class LinearizabilityChecker<S, I, O> {

    /**
     * The default search limit. It is enough for thousands of operations on a key, of which a few dozen have unknown
     * outcomes, and needs at most about 1 GB of memory.
     */
    public static final int MAX_CONFIGURATIONS = 4_000_000;

    private final SequentialModel<S, I, O> model;
    private final int maxConfigurations;

    /** Creates a checker for this model that tries up to {@link #MAX_CONFIGURATIONS} combinations per key. */
    public LinearizabilityChecker(SequentialModel<S, I, O> model) {
        this(model, MAX_CONFIGURATIONS);
    }

    /** Creates a checker for this model that tries up to the given number of combinations per key. */
    public LinearizabilityChecker(SequentialModel<S, I, O> model, int maxConfigurations) {
        if (maxConfigurations <= 0) {
            throw new IllegalArgumentException("maxConfigurations must be positive: " + maxConfigurations);
        }
        this.model = model;
        this.maxConfigurations = maxConfigurations;
    }

    /** Checks a history. If several keys fail, the verdict explains the first in key order. */
    public Verdict<I, O> check(List<Operation<I, O>> history) {
        Map<String, List<Operation<I, O>>> byKey = new TreeMap<>();
        for (Operation<I, O> operation : history) {
            if (!(operation.isOpen() && model.isReadOnly(operation.input()))) {
                byKey.computeIfAbsent(model.keyOf(operation.input()), key -> new ArrayList<>())
                        .add(operation);
            }
        }
        List<String> undecided = new ArrayList<>();
        for (Map.Entry<String, List<Operation<I, O>>> entry : byKey.entrySet()) {
            List<Operation<I, O>> operations = entry.getValue();
            operations.sort(Comparator.comparingLong(Operation::invokedAt));
            switch (new OrderSearch<>(model, operations, maxConfigurations).run()) {
                case LINEARIZABLE -> {
                    // On to the next key.
                }
                case UNDECIDED -> undecided.add(entry.getKey());
                case NOT_LINEARIZABLE -> {
                    return refuted(entry.getKey(), operations);
                }
            }
        }
        if (!undecided.isEmpty()) {
            String key = undecided.get(0);
            return new Verdict<>(
                    Outcome.UNDECIDED,
                    key,
                    List.of(),
                    "undecided: key '" + key + "' needs more than " + maxConfigurations
                            + " configurations; record shorter histories, or fewer open operations on one key");
        }
        String explanation = "linearizable: " + history.size() + " operations on " + byKey.size() + " keys";
        return new Verdict<>(Outcome.LINEARIZABLE, "", List.of(), explanation);
    }

    private Verdict<I, O> refuted(String key, List<Operation<I, O>> operations) {
        Counterexample<S, I, O> counterexample = new Counterexample<>(model, maxConfigurations);
        List<Operation<I, O>> part = counterexample.within(operations);
        StringBuilder text = new StringBuilder("not linearizable: key '")
                .append(key)
                .append("': no order explains these ")
                .append(part.size())
                .append(" of ")
                .append(operations.size())
                .append(" operations, whatever the others did:");
        part.forEach(operation -> text.append("\n  ").append(operation));
        return new Verdict<>(Outcome.NOT_LINEARIZABLE, key, part, text.toString());
    }
}
