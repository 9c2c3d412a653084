package io.reactorraft.simulation.deployment;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.GroupBegan;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Checks the user's state. Replicas agree on every entry, and apply a command once. Within a group no answer is ever taken back. A new group
 * lacks nothing that a running instance has applied.
 */
final class Writes {
    private final SimulatedWorld world;
    private final List<Line> lines = new ArrayList<>(List.of(new Line(0, null, 0, 0)));
    private final Map<Place, Step> steps = new HashMap<>();
    private final Map<String, Line> answered = new HashMap<>(); // by group, the longest state that a client knows of
    private final Set<Long> applied = new HashSet<>();
    private final Map<Long, Throwable> refused = new HashMap<>();
    private final Map<String, Long> lastCommands = new HashMap<>(); // of the groups that were replaced
    private final List<Line> acknowledged = new ArrayList<>();
    private final Map<Fork, Line> forks = new HashMap<>();
    private final Set<Long> conditional = new HashSet<>(); // commands that some states reject
    private final Set<Long> disputed = new HashSet<>(); // commands that a canary decides otherwise
    private long commands;
    private boolean mayFork;
    private Consumer<Committed<Long>> firstApply = entry -> {};

    private record Place(long term, long index) {}

    private record Step(Line before, Committed<Long> call, Line after) {}

    private record Fork(Line before, long command) {}

    Writes(SimulatedWorld world) {
        this.world = world;
    }

    /** From now on both halves of a group may take writes. States are still tracked, but answers are no longer judged. */
    void allowFork() {
        mayFork = true;
    }

    boolean mayFork() {
        return mayFork;
    }

    /** The watcher is told each command when the first instance applies it. */
    void beforeFirstApply(Consumer<Committed<Long>> watcher) {
        firstApply = watcher;
    }

    long nextCommand() {
        return ++commands;
    }

    /** Every third of these commands is rejected by half of all states. The number decides, so that this draws no random number. */
    long anyCommand() {
        long command = nextCommand();
        if (command % 3 == 0) {
            conditional.add(command);
        }
        return command;
    }

    /** A command that only a canary accepts, or that only a canary rejects. The state decides which. */
    long disputedCommand() {
        long command = nextCommand();
        conditional.add(command);
        disputed.add(command);
        return command;
    }

    boolean hasDispute() {
        return !disputed.isEmpty();
    }

    boolean isRejected(long command, Line state, boolean isCanary) {
        return conditional.contains(command) && state.rejects() != (isCanary && disputed.contains(command));
    }

    Line line(long number) {
        return lines.get((int) number);
    }

    Line usesHalfRestored(String instance, String purpose) {
        world.violation(instance + " uses a half restored state for " + purpose);
        return line(0);
    }

    /** The state after this entry. */
    Line applies(String instance, Line state, Committed<Long> entry) {
        long command = entry.command();
        Step known = steps.get(new Place(entry.term(), entry.index()));
        if (mayFork && (known == null || !known.before.equals(state) || !known.call.equals(entry))) {
            return forks.computeIfAbsent(new Fork(state, command), fork -> newLine(state, entry));
        }
        Step step = steps.computeIfAbsent(new Place(entry.term(), entry.index()), place -> {
            firstApply.accept(entry);
            if (!applied.add(command)) {
                world.violation(instance + " applies command " + command + " a second time");
            } else if (refused.containsKey(command)) {
                world.violation(instance + " applies command " + command + " after " + refused.get(command));
            }
            return new Step(state, entry, newLine(state, entry));
        });
        if (!step.before.equals(state) || !step.call.equals(entry)) {
            world.violation("replicas differ: " + instance + " applies " + entry + " to " + state
                    + ", where another has applied " + step.call + " to " + step.before);
        }
        return step.after;
    }

    private Line newLine(Line before, Committed<Long> entry) {
        lines.add(new Line(lines.size(), before, entry.command(), entry.term()));
        return line(lines.size() - 1L);
    }

    /** A stream emits this command to a subscriber that has this state. Answers the state after it. */
    Line streamed(String instance, Line state, Committed<Long> command) {
        Step step = steps.get(new Place(command.term(), command.index()));
        if (step == null || !step.call.equals(command) || !step.before.equals(state)) {
            world.violation(
                    instance + " streams " + command + " after " + state + ", and the call of apply was " + step);
            return state;
        }
        return step.after;
    }

    /** Whether a command was applied to this state between these two indices. */
    boolean hasCommandBetween(Line state, long after, long before) {
        return steps.values().stream()
                .anyMatch(step -> step.before.equals(state) && step.call.index() > after && step.call.index() < before);
    }

    /** The client was told that the command is not applied, and never will be. */
    void refused(String instance, long command, Throwable why) {
        refused.put(command, why);
        if (applied.contains(command) && !mayFork) {
            world.violation(instance + " answers the applied command " + command + " with " + why);
        }
    }

    void acknowledged(String instance, String group, long command, Applied<Long> result) {
        Line state = line(result.result());
        world.tell(instance, () -> "acknowledges " + state);
        acknowledged.add(state);
        if (mayFork) {
            return;
        }
        Step step = steps.get(new Place(result.term(), result.index()));
        if (step == null || step.call.command() != command || !step.after.equals(state)) {
            world.violation(instance + " acknowledges command " + command + " with the result of another: " + result);
        }
        if (command > lastCommands.getOrDefault(group, Long.MAX_VALUE)) {
            world.violation("two groups: " + instance + " acknowledges a write in the replaced group of " + group);
        }
        told(instance, group, state);
    }

    /** Whether this state has every write that was acknowledged, in any group. */
    boolean areAllIn(Line state) {
        return acknowledged.stream().allMatch(state::includes);
    }

    /** A linearizable read begins. What is returned takes the group that has answered, and the state. */
    BiConsumer<String, Line> read(String instance) {
        Map<String, Line> before = Map.copyOf(answered);
        Set<String> replaced = Set.copyOf(lastCommands.keySet());
        return (group, state) -> {
            if (replaced.contains(group)) {
                world.violation("two groups: " + instance + " confirms a read in the replaced group of " + group);
            }
            Line least = before.getOrDefault(group, line(0));
            if (!state.includes(least) && !mayFork) {
                world.violation("a write is lost: " + instance + " reads " + state + ", and clients know of " + least);
            }
            told(instance, group, state);
        };
    }

    /** Another group has begun. This one must answer no request that is sent from now on. */
    void replaced(String group) {
        lastCommands.putIfAbsent(group, commands);
    }

    /** The longest state of this group that a client knows of. */
    Line knownOf(String group) {
        return answered.getOrDefault(group, line(0));
    }

    /** A client sees this state of the group. It may be an old one, and must not contradict any other. */
    void told(String instance, String group, Line state) {
        Line longest = answered.getOrDefault(group, line(0));
        if (state.includes(longest)) {
            answered.put(group, state);
        } else if (!longest.includes(state) && !mayFork) {
            world.violation(
                    "a write is lost: " + instance + " answers with " + state + ", and clients know of " + longest);
        }
    }

    /**
     * An instance is the first to have caught up with a new group.
     *
     * @param survivors by instance, the whole states that the group must not lack
     */
    void began(GroupBegan group, Line state, Map<String, Line> survivors) {
        answered.putIfAbsent(group.id(), state);
        if (group.origin() == GroupBegan.Origin.EMPTY && state.hasCommandBefore(group.firstTerm())) {
            world.violation("the group of " + group.id() + " is said to be empty, and has " + state);
        }
        survivors.forEach((instance, kept) -> {
            if (kept.term() < group.firstTerm() && !state.includes(kept)) {
                world.violation(
                        "the group of " + group.id() + " begins with " + state + ", and " + instance + " has " + kept);
            }
        });
    }
}
