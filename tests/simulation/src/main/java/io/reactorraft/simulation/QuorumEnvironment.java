package io.reactorraft.simulation;

import io.reactorraft.quorum.IdOrder;
import io.reactorraft.quorum.Quorum;
import io.reactorraft.quorum.Tally;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Scripts about quorums: {@code committed cfg=(1,2) [cfgj=(2,3)] idx=(4,_,5)} and {@code vote … votes=(y,n,_)}. The values belong to the voters
 * in the order in which the voters are first named, and {@code _} stands for no answer.
 */
final class QuorumEnvironment implements ScriptEnvironment {

    private static final Map<Tally.Verdict, String> VERDICTS =
            Map.of(Tally.Verdict.OPEN, "VotePending", Tally.Verdict.WON, "VoteWon", Tally.Verdict.LOST, "VoteLost");

    @Override
    public List<String> run(Directive directive) {
        try {
            List<String> second = directive.values("cfgj");
            Quorum quorum = new Quorum(List.of(
                    Ids.parseAll(directive.values("cfg")),
                    second.equals(List.of("zero")) ? List.of() : Ids.parseAll(second)));
            String answer = switch (directive.command()) {
                case "committed" -> committed(quorum, answers(quorum, directive.values("idx")));
                case "vote" -> vote(quorum, answers(quorum, directive.values("votes")));
                default -> throw directive.unknown();
            };
            return answer.lines().toList();
        } catch (CommandException unusable) {
            return List.of(unusable.getMessage());
        }
    }

    private static List<String> voters(Quorum quorum) {
        return quorum.sides().stream().flatMap(List::stream).distinct().toList();
    }

    private static Map<String, String> answers(Quorum quorum, List<String> values) throws CommandException {
        List<String> voters = voters(quorum);
        if (voters.size() != values.size()) {
            throw new CommandException("there are " + voters.size() + " voters, but " + values.size() + " values");
        }
        return IntStream.range(0, voters.size())
                .filter(position -> !values.get(position).equals("_"))
                .boxed()
                .collect(Collectors.toMap(voters::get, values::get));
    }

    private static String committed(Quorum quorum, Map<String, String> answers) throws CommandException {
        Map<String, Long> indexes = new HashMap<>();
        for (Map.Entry<String, String> answer : answers.entrySet()) {
            indexes.put(answer.getKey(), Ids.number(answer.getValue()));
        }
        long reached = quorum.reached(voter -> indexes.getOrDefault(voter, 0L));
        List<String> inOrder =
                voters(quorum).stream().sorted(IdOrder.SHORTER_FIRST).toList();
        return QuorumChart.of(inOrder, indexes) + (reached == Quorum.EVERYTHING ? "∞" : reached);
    }

    private static String vote(Quorum quorum, Map<String, String> answers) throws CommandException {
        if (!Set.of("y", "n").containsAll(answers.values())) {
            throw new CommandException("a vote is y, n or _");
        }
        Tally tally = new Tally();
        answers.forEach((voter, answer) -> tally.count(voter, answer.equals("y")));
        return Objects.requireNonNull(VERDICTS.get(tally.verdict(quorum)));
    }
}
