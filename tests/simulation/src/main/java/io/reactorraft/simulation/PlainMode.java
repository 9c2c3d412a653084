package io.reactorraft.simulation;

import io.reactorraft.core.ApplyBatch;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Ready;
import io.reactorraft.core.ScriptedCore;
import io.reactorraft.core.Write;
import io.reactorraft.proto.Message;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Drives a core as a program without storage threads would, which most scripts expect. Such a program writes a batch before it does anything
 * else. So the batch can show the messages that waited for the write, and can apply the very entries that it writes.
 */
record PlainMode(RawNode core, ScriptedStorage storage, Network network, Output output) {

    void takeBatch() throws CommandException {
        Write write = ScriptedCore.takeWrite(core);
        List<Message> released = write == null ? List.of() : write.releases();
        if (write != null) {
            storage.expect(write);
            storage.carryOut(write);
        }
        // Scripts show the entries that follow a snapshot only in the next batch, so the core hears of a snapshot
        // later.
        if (write != null && write.snapshot() == null) {
            core.written(write.number());
        }
        Ready rest = core.ready();
        List<Message> sent = Stream.concat(
                        rest.messages().stream(), released.stream().filter(Predicate.not(PlainMode::isToSelf)))
                .toList();
        ApplyBatch committed = rest.committed();
        output.print(StatePrinter.print(
                new Ready(rest.softState(), List.of(), write, committed, List.of(), List.of()), sent));
        Parcel.of(sent).forEach(network::send);
        if (committed != null) {
            storage.carryOut(committed);
        }
        released.stream().filter(PlainMode::isToSelf).forEach(core::step);
        if (write != null) {
            core.written(write.number());
        }
        if (committed != null) {
            core.applied(committed.last());
        }
    }

    private static boolean isToSelf(Message message) {
        return message.getTo().equals(message.getFrom());
    }
}
