package io.reactorraft.coordination;

import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import io.reactorraft.coordination.proto.Result.Reason;

/** Makes the results of commands. */
final class Results {
    private Results() {}

    static Result done(long number) {
        return answer(Outcome.DONE, number);
    }

    static Result answer(Outcome outcome, long number) {
        return Result.newBuilder().setOutcome(outcome).setNumber(number).build();
    }

    static Result refused(Reason reason, Rules rules) {
        return Result.newBuilder()
                .setOutcome(Outcome.REFUSED)
                .setReason(rules == Rules.FIRST ? Reason.UNTOLD : reason)
                .build();
    }

    /** Since {@link Rules#SECOND}. */
    static Result mistake(String what) {
        return refused(Reason.MISTAKE, Rules.SECOND).toBuilder()
                .setMistake(what)
                .build();
    }
}
