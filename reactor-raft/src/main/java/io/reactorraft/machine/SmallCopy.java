package io.reactorraft.machine;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A private state that begins as the first state, and gets the first commands that this process proposes. It shows a developer two mistakes
 * at the first request: a function that changes its argument, and a state that its codec cannot save. Otherwise the first mistake would
 * damage the real state, and the second would show only when a snapshot is due. The real state may be too large for such checks.
 *
 * <p><b>Threads.</b> Any. Of two concurrent commands, the copy may keep only one.
 */
final class SmallCopy<S> {
    /** The checks end after this many commands. */
    static final int MAX_COMMANDS = 100;

    /** The checks also end once the encoded copy is larger. */
    static final int MAX_BYTES = 16 * 1024;

    private final S first;
    private final AtomicInteger commandsLeft = new AtomicInteger(MAX_COMMANDS);
    private volatile @Nullable ByteBuffer encoded;

    SmallCopy(S first) {
        this.first = first;
    }

    /** Applies a command to the copy. A refused command does not count, so that it is refused each time. */
    void check(Codec<S> codec, UnaryOperator<S> command) {
        if (commandsLeft.get() <= 0) {
            return;
        }
        ByteBuffer known = encoded;
        ByteBuffer bytes = known == null ? encode(codec, first) : known;
        if (bytes.remaining() > MAX_BYTES) {
            commandsLeft.set(0);
            return;
        }
        S copy = codec.decode(bytes.asReadOnlyBuffer());
        ByteBuffer before = codec.encode(copy);
        S next = applyIfAccepted(command, copy);
        ByteBuffer after = codec.encode(copy);
        // A codec that encrypts may write other bytes each time.
        if (!after.equals(before) && after.equals(codec.encode(copy))) {
            throw RaftException.Rejected.notAppended("apply() changes the state that it is given, so the command was"
                    + " not proposed. Copy each collection before you change it, and return a new state");
        }
        encoded = next == null ? bytes : encode(codec, next);
        commandsLeft.decrementAndGet();
    }

    /** The copy lacks what other members have proposed, so a failure of the function means nothing here. */
    private @Nullable S applyIfAccepted(UnaryOperator<S> command, S copy) {
        try {
            return command.apply(copy);
        } catch (Exception | AssertionError | StackOverflowError failure) {
            return null;
        }
    }

    private ByteBuffer encode(Codec<S> codec, S state) {
        try {
            return StateBytes.encode(codec, state);
        } catch (RuntimeException failure) {
            throw RaftException.Rejected.notAppended(
                    "a snapshot could not hold the state after this command, so the command was not proposed: "
                            + failure.getMessage());
        }
    }
}
