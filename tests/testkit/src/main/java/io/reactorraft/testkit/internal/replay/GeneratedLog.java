package io.reactorraft.testkit.internal.replay;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.VersionedCommands;
import io.reactorraft.internal.state.Wrapper;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one seed, made without a cluster. A simulated cluster lives for seconds, and rules about time often concern minutes or
 * days. So the pauses between these commands are up to 10 ms in some seeds, and up to a day in others.
 *
 * @param version the rules in force for all commands
 */
record GeneratedLog(long seed, int version, List<Entry> entries) implements Serializable {
    static final int COMMANDS = 200;

    /** The time at which simulated clusters begin. */
    static final long START_MILLIS = 1_700_000_000_000L;

    private static final long[] LONGEST_PAUSES = {1_000, 60_000, 3_600_000, 86_400_000, 10};

    /** A command as the log holds it, and as a message shows it. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Command(byte[] bytes, String text) implements Serializable {
        ByteBuffer buffer() {
            return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
        }
    }

    record Entry(long index, long millis, int version, Command command) implements Serializable {
        <C> Committed<C> decoded(Codec<C> codec) {
            return new Committed<>(1, index, Instant.ofEpochMilli(millis), version, codec.decode(command.buffer()));
        }

        @Override
        public String toString() {
            return "command " + index + " (" + command.text() + ")";
        }
    }

    /** A group with {@link VersionedCommands} may follow any version from the wanted one on. The seeds take turns, and 1 has the latest. */
    static int versionIn(long seed, StateMachine<?, ?> machine) {
        int latest = Math.max(1, machine.version());
        int wanted = Wrapper.find(machine, VersionedCommands.class) == null ? latest : machine.wantedVersion();
        int earliest = Math.max(1, Math.min(wanted, latest));
        return latest - Math.floorMod(seed - 1, latest - earliest + 1);
    }

    /** Encodes what this state machine's application proposes. Answers null for a command that waits for a later version. */
    @SuppressWarnings("unchecked") // a state machine declares the versions of its own commands
    static <C> Function<RandomGenerator, @Nullable Command> proposals(
            StateMachine<C, ?> machine, Function<? super RandomGenerator, ? extends C> commands, int version) {
        Codec<C> codec = machine.commandCodec();
        VersionedCommands<C> versions = Wrapper.find(machine, VersionedCommands.class);
        return random -> {
            C command = commands.apply(random);
            if (versions != null && versions.versionOf(command) > version) {
                return null;
            }
            byte[] bytes = Codec.bytes().decode(codec.encodeCommand(command).duplicate());
            return new Command(bytes, Excerpts.start(String.valueOf(command)));
        };
    }

    /** {@code next} answers null for a command that would not enter the log. */
    static GeneratedLog of(long seed, int version, Function<RandomGenerator, @Nullable Command> next) {
        RandomGenerator random = new SplittableRandom(seed);
        long longestPause = LONGEST_PAUSES[Math.floorMod(seed, LONGEST_PAUSES.length)];
        List<Entry> entries = new ArrayList<>();
        long millis = START_MILLIS;
        for (int i = 0; i < COMMANDS; i++) {
            millis += random.nextLong(longestPause + 1);
            Command command = next.apply(random);
            if (command != null) {
                entries.add(new Entry(entries.size() + 1, millis, version, command));
            }
        }
        return new GeneratedLog(seed, version, entries);
    }
}
