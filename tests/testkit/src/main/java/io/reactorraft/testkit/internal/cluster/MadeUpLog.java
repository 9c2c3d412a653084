package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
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
record MadeUpLog(long seed, int version, List<Entry> entries) implements Serializable {
    static final int COMMANDS = 200;

    /** The time at which simulated clusters begin. */
    static final long START_MILLIS = 1_700_000_000_000L;

    private static final long[] LONGEST_PAUSES = {1_000, 60_000, 3_600_000, 86_400_000, 10};

    /** A command as the log holds it, and as a message shows it. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Command(byte[] bytes, String text) implements Serializable {
        static <C> Command of(C command, Codec<C> codec) {
            return new Command(
                    Codec.bytes().decode(codec.encodeCommand(command).duplicate()),
                    Shown.shortened(String.valueOf(command)));
        }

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

    /** {@code next} answers null for a command that would not enter the log. */
    static MadeUpLog of(long seed, int version, Function<RandomGenerator, @Nullable Command> next) {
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
        return new MadeUpLog(seed, version, entries);
    }
}
