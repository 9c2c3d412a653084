package io.reactorraft.internal.members;

import io.reactorraft.proto.Member.Stage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the voters among the members of a self-managing group. Pure.
 *
 * <ul>
 *   <li>Five staying members or more have five voters, three or four have three, and fewer have one. Silent members count, so silence
 *       never shrinks a majority. Members that leave or are gone do not count.
 *   <li>Two members have two voters if the group has a store that breaks their tie.
 *   <li>Only a learner that has caught up gets a vote. While there are too few, the group has the next smaller odd number of voters.
 *   <li>Voters keep their votes, unless they are silent, or another choice spreads the votes more evenly over the zones.
 *   <li>The leader always keeps its vote. A leader that leaves votes beside its successors, and the next leader takes that vote away.
 * </ul>
 */
final class VoterSelection {

    /** The health of a member as the leader sees it, from best to worst. */
    enum Health {
        /** It answers, and could vote without holding the group up. */
        CAUGHT_UP,
        /** It answers, and lacks much of the log or of the state, or has halted. */
        BEHIND,
        /** It has not answered for a moment. */
        QUIET,
        /** It has not answered for so long that another member should have its vote. */
        SILENT,
        /** It will not come back. */
        GONE;

        boolean answers() {
            return compareTo(BEHIND) <= 0;
        }
    }

    /**
     * A member, as the leader sees it.
     *
     * @param zone empty if the member names none; all such members share a zone
     */
    record Candidate(String id, String zone, boolean votes, Stage stage, Health health) {}

    private final List<Candidate> members;
    private final Candidate leader;
    private final int maxVoters;
    private final boolean breaksTies;

    private VoterSelection(List<Candidate> members, String leaderId, int maxVoters, boolean breaksTies) {
        this.members = members;
        this.leader = members.stream()
                .filter(member -> member.id().equals(leaderId))
                .findFirst()
                .orElseThrow();
        this.maxVoters = maxVoters;
        this.breaksTies = breaksTies;
    }

    /** The ids of the members that are to vote, in order. */
    static Set<String> voters(List<Candidate> members, String leaderId, int maxVoters, boolean breaksTies) {
        List<Candidate> present = members.stream().filter(Candidate::votes).toList();
        Set<String> unchanged = ids(present.stream());
        if (!doMostAnswer(present)) {
            return unchanged; // no change could be committed
        }
        VoterSelection seats = new VoterSelection(members, leaderId, maxVoters, breaksTies);
        // A quiet voter is no reason for a change. But a change that is made anyway does not rely on that voter.
        return seats.deal(Health.QUIET).equals(unchanged) ? unchanged : seats.deal(Health.BEHIND);
    }

    /** Voters whose health is worse than {@code fit} keep only the seats that nobody else can take. */
    private Set<String> deal(Health fit) {
        List<Candidate> staying = members.stream()
                .filter(member -> member.stage() == Stage.STAYS && member.health() != Health.GONE)
                .toList();
        List<Candidate> ranked = rank(staying, fit);
        if (ranked.size() == 2 && breaksTies && doMostAnswer(ranked)) {
            return ids(Stream.concat(ranked.stream(), Stream.of(leader)));
        }
        for (int seats = ranked.size() - 1 + ranked.size() % 2; seats > 0; seats -= 2) {
            List<Candidate> chosen = ranked.subList(0, seats);
            if (doMostAnswer(chosen)) {
                return ids(Stream.concat(chosen.stream(), Stream.of(leader)));
            }
        }
        return ids(Stream.concat(Stream.of(leader), lastSuccessor()));
    }

    /** Nobody stays. Members that leave still hold locks, so a leader that stops hands the group to one of them. */
    private Stream<Candidate> lastSuccessor() {
        List<Candidate> leaving = members.stream()
                .filter(member ->
                        member.stage() == Stage.LEAVES && member.health().answers())
                .toList();
        return leader.stage() == Stage.STOPS
                ? rank(leaving, Health.BEHIND).stream().limit(1)
                : Stream.empty();
    }

    /** Those of them that may vote, the best first, and at most {@link #maxVoters}. */
    private List<Candidate> rank(List<Candidate> candidates, Health fit) {
        List<Candidate> left = candidates.stream()
                .filter(member -> member.votes() || member.health() == Health.CAUGHT_UP)
                .collect(Collectors.toCollection(ArrayList::new));
        Map<String, Integer> seatsByZone = new HashMap<>();
        Comparator<Candidate> bestFirst = Comparator.<Candidate, Boolean>comparing(member -> !member.equals(leader))
                .thenComparing(member -> member.health().compareTo(fit) > 0)
                .thenComparing(member -> seatsByZone.getOrDefault(member.zone(), 0))
                .thenComparing(member -> !member.votes())
                .thenComparing(Candidate::health)
                .thenComparing(Candidate::id);
        List<Candidate> ranked = new ArrayList<>();
        while (ranked.size() < maxVoters && !left.isEmpty()) {
            Candidate best = Collections.min(left, bestFirst);
            left.remove(best);
            ranked.add(best);
            seatsByZone.merge(best.zone(), 1, Integer::sum);
        }
        return ranked;
    }

    private static boolean doMostAnswer(List<Candidate> voters) {
        return voters.stream().filter(voter -> voter.health().answers()).count() > voters.size() / 2;
    }

    private static Set<String> ids(Stream<Candidate> members) {
        return members.map(Candidate::id).collect(Collectors.toCollection(TreeSet::new));
    }
}
