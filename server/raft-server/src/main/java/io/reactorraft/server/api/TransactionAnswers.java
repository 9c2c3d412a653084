package io.reactorraft.server.api;

import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.Check;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;

/** Says why the store has refused a transaction. */
final class TransactionAnswers {
    private TransactionAnswers() {}

    static Problem refusal(KeyTransaction transaction, Result result) {
        return switch (result.getOutcome()) {
            case CONDITION_FAILED ->
                Problem.conditionFailed(
                        result.getCheck(),
                        describe(transaction.getChecks(result.getCheck()), result.getRevision()),
                        result.getRevision());
            case NO_SESSION ->
                Problem.at(
                        ProblemType.SESSION_ENDED,
                        "session",
                        "the session " + Transactions.sessionOf(transaction)
                                + " is not open, or one of its locks was freed: open another session");
            case SESSION_FULL -> Problem.at(ProblemType.REFUSED, "session", Transactions.SESSION_FULL);
            case TOO_MANY_CHANGES -> Problem.at(ProblemType.TOO_LARGE, "then", Transactions.TOO_MANY_CHANGES);
            default -> throw new AssertionError(result.getOutcome());
        };
    }

    private static String describe(Check failed, long revision) {
        if (failed.hasHeld()) {
            return "'" + failed.getHeld().getName() + "' is not held with the fencing token "
                    + failed.getHeld().getFence();
        }
        String key = "the key '" + failed.getKey().toStringUtf8() + "'";
        if (revision == 0) {
            return key + " has no value";
        }
        return failed.hasSession()
                ? key + " does not belong to the session " + failed.getSession()
                : "the last change of " + key + " is revision " + revision;
    }
}
