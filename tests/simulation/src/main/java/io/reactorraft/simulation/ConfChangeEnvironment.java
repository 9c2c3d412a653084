package io.reactorraft.simulation;

import io.reactorraft.core.ChangeObjection;
import io.reactorraft.core.ScriptedMembership;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Scripts about changes of the membership: {@code simple}, {@code enter-joint [autoleave=true]} and {@code leave-joint}. */
final class ConfChangeEnvironment implements ScriptEnvironment {

    private static final Map<String, String> WAYS = Map.of(
            "simple",
            "DIRECT",
            "enter-joint",
            "JOINT_UNTIL_TOLD",
            "enter-joint autoleave",
            "JOINT",
            "leave-joint",
            "END_JOINT");

    private final ScriptedMembership membership = new ScriptedMembership();

    /** Scripts take the log to have one entry for each earlier directive, which shows where the search of a new member begins. */
    private long directives;

    @Override
    public List<String> run(Directive directive) {
        try {
            return change(directive, directives++)
                    .map(objection -> List.of(wording(objection)))
                    .orElseGet(this::members);
        } catch (CommandException unusable) {
            return List.of(unusable.getMessage());
        }
    }

    private Optional<ChangeObjection> change(Directive directive, long lastIndex) throws CommandException {
        String way = WAYS.get(directive.command() + (directive.flag("autoleave") ? " autoleave" : ""));
        if (way == null) {
            throw directive.unknown();
        }
        return membership.change(way, ConfChanges.parse(directive.input()), lastIndex);
    }

    /** The scripts expect the first six texts to the letter. */
    private static String wording(ChangeObjection objection) {
        return switch (objection) {
            case NOT_JOINT -> "can't leave a non-joint config";
            case ALREADY_JOINT -> "config is already joint";
            case DIRECT_WHILE_JOINT -> "can't apply simple config change in joint config";
            case NO_OLD_SIDE -> "can't make a zero-voter config joint";
            case NO_VOTER_LEFT -> "removed all voters";
            case SEVERAL_VOTERS -> "more than one voter changed without entering joint config";
            case UNKNOWN_KIND -> "the change is of an unknown kind";
        };
    }

    private List<String> members() {
        String text =
                StatePrinter.printMembers(membership.members()) + "\n" + StatePrinter.print(membership.progress());
        return text.lines().toList();
    }
}
