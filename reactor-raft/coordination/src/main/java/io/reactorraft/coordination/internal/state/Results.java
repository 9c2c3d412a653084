package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import io.reactorraft.coordination.proto.Result.Reason;

/** Makes the results of commands. */
public final class Results {
    /** For a command that needs version 2, while version 1 is in force. */
    public static final Result FIRST_RULES =
            answer(Outcome.REFUSED, 0).toBuilder().setRules(1).build();

    private Results() {}

    /** For a heartbeat of session 0, which asks for the version of the rules. Version 1 does not tell. */
    static Result inForce(Rules rules) {
        Result none = answer(Outcome.NO_SESSION, 0);
        return rules == Rules.FIRST ? none : none.toBuilder().setRules(2).build();
    }

    static Result done(long number) {
        return answer(Outcome.DONE, number);
    }

    public static Result answer(Outcome outcome, long number) {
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
