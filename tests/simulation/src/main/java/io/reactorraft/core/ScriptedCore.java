package io.reactorraft.core;

import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Turns the screws of a core that only scripts may turn. */
public final class ScriptedCore {

    private ScriptedCore() {}

    /** A core with an empty HardState whose limits in bytes count entries by {@code entrySize}. */
    public static RawNode node(
            CoreConfig config, LogView log, ToLongFunction<Entry> entrySize, ConfState confState, long applied) {
        return new RawNode(config, log, HardState.getDefaultInstance(), confState, applied, entrySize::applyAsLong);
    }

    /** The write of the next batch, ahead of the rest of that batch. Returns null if there is nothing to write. */
    public static @Nullable Write takeWrite(RawNode node) {
        return node.writes.take();
    }

    /** A message from this node, in its current term. */
    public static Message.Builder draft(RawNode node, MessageType type, String to) {
        return node.core.context.outbox().draft(type, to);
    }

    /** The last entry of the log, unless the disk has confirmed it. */
    public static Optional<Entry> lastUnconfirmedEntry(RawNode node) {
        PendingLog tail = node.core.context.log().tail();
        return tail.lastIndex() > tail.base() ? Optional.of(tail.get(tail.lastIndex())) : Optional.empty();
    }

    /** The change of the configuration in this entry, as the core reads it. */
    public static Optional<ConfChangeV2> changeIn(Entry entry) {
        return Optional.ofNullable(SeatChange.read(entry));
    }

    /** How long this node waits for a leader from now on, in ticks, until it takes another role or term. */
    public static void randomizedElectionTimeout(RawNode node, int ticks) {
        node.randomizedElectionTimeout(ticks);
    }
}
