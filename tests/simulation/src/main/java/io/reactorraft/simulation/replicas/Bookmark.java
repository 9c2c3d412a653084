package io.reactorraft.simulation.replicas;

import io.reactorraft.Committed;
import io.reactorraft.stream.Position;

/**
 * How far a client has come, and the state that it has put together up to there.
 *
 * @param history how many forced clusters came before the position
 * @param origin what a stream reaches that begins here
 */
record Bookmark(Machine machine, int history, Position position, Line state, Reached origin) {

    long index() {
        return position.index();
    }

    Bookmark after(Committed<Long> command) {
        Line next =
                state.then(command.command(), command.index(), command.time().toEpochMilli());
        return new Bookmark(
                machine, history, position.at(command.index()), next, Reached.STREAM_FROM_A_STREAMED_COMMAND);
    }

    @Override
    public String toString() {
        return machine + " at " + position;
    }
}
