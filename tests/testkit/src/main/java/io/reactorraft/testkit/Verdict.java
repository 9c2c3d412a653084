package io.reactorraft.testkit;

import java.util.List;

/**
 * The result of a linearizability check.
 *
 * @param key the key that failed or is undecided. Empty for a linearizable history
 * @param counterexample for a failed check, operations that no order can explain, regardless of the other operations on
 *     the key. Without any one of their responses, the rest could be explained. Sorted by invocation
 * @param explanation a readable description of the result, which is one line for a linearizable history
 */
public record Verdict<I, O>(Outcome outcome, String key, List<Operation<I, O>> counterexample, String explanation) {

    /** The possible outcomes of a check. */
    public enum Outcome {
        /** Some order of the operations, consistent with their call and return times, explains every response. */
        LINEARIZABLE,
        /** No order of the operations explains every response. */
        NOT_LINEARIZABLE,
        /** The search reached its limit first. */
        UNDECIDED
    }

    /** Copies the list. */
    public Verdict {
        counterexample = List.copyOf(counterexample);
    }

    /** Returns whether the history was proved linearizable. */
    public boolean isLinearizable() {
        return outcome == Outcome.LINEARIZABLE;
    }
}
