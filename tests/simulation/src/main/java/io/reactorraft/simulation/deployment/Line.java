package io.reactorraft.simulation.deployment;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The state of a {@link Ledger}: its last command, and the state before that. {@link Writes} makes each state once. */
final class Line {
    private final int number;
    private final @Nullable Line before;
    private final int length;
    private final long command;
    private final long term;

    Line(int number, @Nullable Line before, long command, long term) {
        this.number = number;
        this.before = before;
        this.length = before == null ? 0 : before.length + 1;
        this.command = command;
        this.term = term;
    }

    /** Names the state, in results and snapshots. */
    int number() {
        return number;
    }

    long term() {
        return term;
    }

    /** Whether this state rejects the commands that depend on the state. */
    boolean rejects() {
        return (command + length) % 2 == 1;
    }

    Set<Long> commands() {
        Set<Long> all = new HashSet<>();
        for (Line line = this; line.before != null; line = line.before) {
            all.add(line.command);
        }
        return all;
    }

    boolean isEmpty() {
        return before == null;
    }

    /** Whether this state begins with all commands of the other, in their order. */
    boolean includes(Line other) {
        Line line = this;
        while (line.length > other.length && line.before != null) {
            line = line.before;
        }
        return line.equals(other);
    }

    boolean hasCommandBefore(long firstTerm) {
        for (Line line = this; line.before != null; line = line.before) {
            if (line.term < firstTerm) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String toString() {
        return isEmpty() ? "no command" : length + " commands up to command " + command + " of term " + term;
    }
}
