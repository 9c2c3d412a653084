package io.reactorraft.simulation;

import io.reactorraft.core.RawNode;
import io.reactorraft.core.StepOutcome;
import io.reactorraft.proto.Message;
import java.util.List;
import java.util.function.Function;

/**
 * Something on its way to a node of a script: a message, or the report of one of its storage threads.
 *
 * @param shown how the script prints it
 * @param arrival hands it to the core of the node that it is addressed to
 */
record Parcel(Message shown, Function<RawNode, StepOutcome> arrival) {

    static Parcel of(Message message) {
        return new Parcel(message, core -> core.step(message));
    }

    static List<Parcel> of(List<Message> messages) {
        return messages.stream().map(Parcel::of).toList();
    }

    /** What stays within a node passes no network, and cannot be lost. */
    boolean canBeLost() {
        return !shown.getFrom().equals(shown.getTo()) && !Ids.isStorageThread(shown.getFrom());
    }
}
