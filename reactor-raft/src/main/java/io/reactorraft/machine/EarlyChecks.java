package io.reactorraft.machine;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.codec.LossyValueException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Tries commands out on a decoded copy of the state, while the state is young and small. That shows a developer two mistakes at the first
 * request: a function that changes its argument, and a state that its codec cannot save. Otherwise the first mistake would damage the real
 * state, and the second would show only when a snapshot is due. For a large state these checks would take too long.
 *
 * <p><b>Threads.</b> Any.
 */
final class EarlyChecks {
    /** The checks end once this process has tried or applied so many commands, since nobody knows how large the state is by then. */
    static final int MAX_COMMANDS = 1_000;

    /** The checks also end once the encoded state is larger. */
    static final int MAX_BYTES = 16 * 1024;

    private final AtomicInteger commandsLeft = new AtomicInteger(MAX_COMMANDS);

    void countCommand() {
        if (commandsLeft.get() > 0) {
            commandsLeft.decrementAndGet();
        }
    }

    void measured(ByteBuffer state) {
        if (state.remaining() > MAX_BYTES) {
            commandsLeft.set(0);
        }
    }

    /** Applies the command to a copy, if the checks still run, and throws what the command throws. */
    <S> void check(Codec<S> codec, S state, UnaryOperator<S> command) {
        S copy = commandsLeft.get() > 0 ? copyIfSmall(codec, state) : null;
        if (copy == null) {
            return;
        }
        ByteBuffer before = codec.encode(copy);
        S next;
        try {
            next = command.apply(copy);
        } finally {
            requireUnchanged(codec, copy, before);
            countCommand();
        }
        try {
            StateBytes.encode(codec, next);
        } catch (RuntimeException unfit) {
            throw new Mistake("a snapshot could not hold the state after this command", unfit);
        }
    }

    private <S> @Nullable S copyIfSmall(Codec<S> codec, S state) {
        try {
            ByteBuffer bytes = codec.encode(state);
            measured(bytes);
            return commandsLeft.get() > 0 ? codec.decode(bytes.asReadOnlyBuffer()) : null;
        } catch (RuntimeException unfit) {
            // A command is not to blame for a state that was unfit before, and may be the cure.
            countCommand();
            return null;
        }
    }

    private static <S> void requireUnchanged(Codec<S> codec, S copy, ByteBuffer before) {
        ByteBuffer after = codec.encode(copy);
        // A codec that encrypts may write other bytes each time.
        if (!after.equals(before) && after.equals(codec.encode(copy))) {
            throw new Mistake("apply() changes the state that it is given. Copy each collection before you change it,"
                    + " also the inner ones, and return a new state");
        }
    }

    /** Its message is for the proposer. Its cause may quote the state, and is only for the log. */
    static final class Mistake extends RuntimeException {
        private static final long serialVersionUID = 1;

        Mistake(String message) {
            super(message);
        }

        Mistake(String message, RuntimeException ofCodec) {
            super(ofCodec instanceof LossyValueException ? message + ": " + ofCodec.getMessage() : message, ofCodec);
        }

        RaftException.Rejected asRefusal() {
            RaftException.Rejected refusal = RaftException.Rejected.failure(String.valueOf(getMessage()), true);
            refusal.addSuppressed(this);
            return refusal;
        }
    }
}
