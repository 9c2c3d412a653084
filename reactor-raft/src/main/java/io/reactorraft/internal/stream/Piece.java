package io.reactorraft.internal.stream;

import io.reactorraft.Committed;
import io.reactorraft.internal.apply.EntryApplication;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.Effects;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive commands of one state machine, decoded once for all cursors that come by.
 *
 * @param effects by which the commands were chosen; the piece is void once a snapshot has replaced them
 * @param commands at least one, from the index {@code first} to the index {@code last}
 * @param bytes about what the commands take in the heap
 */
record Piece<C>(
        Machine<C, ?> machine, Effects effects, List<Committed<C>> commands, long first, long last, long bytes) {
    static final int COMMAND_OVERHEAD_BYTES = 128;

    /** Decodes those of the wanted commands that are among the entries. Both lists begin at the same index. */
    static <C> Piece<C> of(Machine<C, ?> machine, Effects effects, List<Effects.Effect> wanted, List<Entry> entries) {
        long first = wanted.get(0).index();
        if (entries.isEmpty() || entries.get(0).getIndex() != first) {
            throw new IllegalStateException("the log holds no entry " + first + ", which is applied");
        }
        List<Committed<C>> commands = new ArrayList<>(Math.min(wanted.size(), entries.size()));
        long bytes = 0;
        for (Effects.Effect effect : wanted) {
            if (effect.index() - first >= entries.size()) {
                break;
            }
            Entry entry = entries.get((int) (effect.index() - first));
            Payload payload = EntryApplication.payloadOf(entry);
            C command;
            try {
                command = machine.commands().decode(payload.getBody().asReadOnlyByteBuffer());
            } catch (RuntimeException unreadable) {
                if (commands.isEmpty()) {
                    throw unreadable;
                }
                break; // the commands before it are emitted, and the next piece fails
            }
            Instant time = Instant.ofEpochMilli(Math.max(payload.getTimeMillis(), effect.leastTimeMillis()));
            commands.add(new Committed<>(entry.getTerm(), entry.getIndex(), time, effect.version(), command));
            bytes += entry.getData().size() + COMMAND_OVERHEAD_BYTES;
        }
        return new Piece<>(
                machine,
                effects,
                commands,
                first,
                commands.get(commands.size() - 1).index(),
                bytes);
    }

    /** Whether the command of this state machine at this index is here. */
    @SuppressWarnings("ReferenceEquality") // a node has one object for each state machine
    boolean has(Machine<?, ?> wanted, Effects current, long index) {
        return index >= first && index <= last && wanted == machine && current == effects;
    }

    /** The place in {@link #commands} of the command at this index. */
    int placeOf(long index) {
        int low = 0;
        int high = commands.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (commands.get(middle).index() < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
