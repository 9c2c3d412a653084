package io.reactorraft.quorum;

import java.util.HashMap;
import java.util.Map;

/** The answers to one request for votes. The first answer of a voter stands. */
public final class Tally {

    /** The result of the election according to the answers so far. */
    public enum Verdict {
        /** The voters who have not answered can still decide it. */
        OPEN,
        /** A quorum has granted its votes. */
        WON,
        /** No quorum can grant its votes any more. */
        LOST
    }

    private final Map<String, Boolean> answers = new HashMap<>();

    /** Notes the answer, unless the voter has answered before. */
    public void count(String voter, boolean granted) {
        answers.putIfAbsent(voter, granted);
    }

    /** The quorum is an argument, since the membership may change during an election. */
    public Verdict verdict(Quorum quorum) {
        if (quorum.agrees(voter -> answers.getOrDefault(voter, false))) {
            return Verdict.WON;
        }
        return quorum.agrees(voter -> answers.getOrDefault(voter, true)) ? Verdict.OPEN : Verdict.LOST;
    }
}
