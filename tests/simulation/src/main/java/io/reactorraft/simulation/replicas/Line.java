package io.reactorraft.simulation.replicas;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A line of a {@link Ledger}, with all lines before it: a whole state that never changes.
 *
 * @param command id of the command; its negative for the half effect of a command that failed
 * @param index of the command's entry
 * @param hash of the commands and indexes of all lines up to this one: the command's result
 */
record Line(@Nullable Line previous, long command, long index, long timeMillis, long hash) {

    /** The state before the first command. */
    static final Line NONE = new Line(null, 0, 0, 0, 0);

    Line then(long nextCommand, long nextIndex, long nextTimeMillis) {
        long nextHash = (hash * 31 + nextCommand) * 0x9E3779B97F4A7C15L + nextIndex;
        return new Line(this, nextCommand, nextIndex, nextTimeMillis, nextHash);
    }

    /** The lines of this state, oldest first. */
    List<Line> all() {
        ArrayDeque<Line> lines = new ArrayDeque<>();
        for (Line line = this; line.previous != null; line = line.previous) {
            lines.addFirst(line);
        }
        return List.copyOf(lines);
    }

    @Override
    public String toString() {
        return "command " + command + " at index " + index;
    }
}
