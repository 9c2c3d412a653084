package io.reactorraft.testkit.internal.replay;

import io.reactorraft.Codec;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/**
 * What a state machine made of one command.
 *
 * @param result encoded; empty unless the command was accepted with a result
 * @param text the result, the reason of the rejection, or the exception
 */
@SuppressWarnings("ArrayRecordComponent") // compared by isSame
record Decision(Kind kind, byte[] result, String text) implements Serializable {
    enum Kind {
        ACCEPTED,
        REJECTED,
        UNREADABLE,
        THROWN
    }

    static Decision without(Kind kind, Object reason) {
        return new Decision(kind, new byte[0], String.valueOf(reason));
    }

    /** Whether a node would halt here. */
    boolean halts() {
        return kind == Kind.UNREADABLE || kind == Kind.THROWN;
    }

    /** Results count as the same if the codec reads them as the same, as it does with a set in another order. Reasons may differ. */
    <R> boolean isSame(Decision other, Codec<R> codec) {
        if (kind != other.kind || Arrays.equals(result, other.result)) {
            return kind == other.kind;
        }
        try {
            R own = codec.decodeResult(ByteBuffer.wrap(result).asReadOnlyBuffer());
            R others = codec.decodeResult(ByteBuffer.wrap(other.result).asReadOnlyBuffer());
            return Objects.deepEquals(own, others) || codec.encode(own).equals(codec.encode(others));
        } catch (RuntimeException unreadable) {
            return false;
        }
    }

    /** Says how this differs from the other decision. Results that print alike are shown as they are encoded. */
    String against(Decision other) {
        String shown = Excerpts.start(text);
        return switch (kind) {
            case ACCEPTED ->
                "accepted, with the result "
                        + (shown.equals(Excerpts.start(other.text))
                                ? Excerpts.aroundDifference(result, other.result)
                                : shown);
            case REJECTED -> "rejected: " + shown;
            case UNREADABLE -> "cannot be decoded: " + shown;
            case THROWN -> "throws " + shown;
        };
    }
}
