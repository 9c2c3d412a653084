package io.reactorraft.codec;

import io.reactorraft.Alarm;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A {@link Codec} for commands whose classes change between releases of the application. While members run different
 * releases, a node asks a member of the other release to decode each command before proposing it. The codecs from the
 * starter's {@code JsonCodecs} implement this interface.
 *
 * <p>If the other release cannot decode a command, the command never enters the log. It fails with
 * {@link RaftException.Overloaded}, which names the member and the cause. It fails in the same way if a member responds
 * to pings, but no member of that release decodes the command in time. Members that have halted or do not respond to
 * pings are skipped until they respond again. To protect such members too, use
 * {@link io.reactorraft.evolution.VersionedCommands}.
 *
 * <p>Return this codec directly from {@link StateMachine#commandCodec}. Wrapping it in a plain codec disables the
 * check.
 *
 * <p>Implementations must be thread-safe.
 */
public interface EvolvingCodec<T> extends Codec<T> {

    /**
     * Returns a fingerprint of the schema that this codec can read, such as the properties, subtypes and enum constants
     * of its classes. It must be the same in every process of a release. Members with equal fingerprints and versions
     * skip the check. Called when the node starts, on a thread that may block.
     */
    long shape();

    /**
     * Returns the paths of the command's properties that have a value and that {@link #decode} would drop.
     *
     * @param command the encoded command, which is read-only and valid only during the call
     */
    List<String> unknownProperties(ByteBuffer command);

    /**
     * Returns whether to reject a command if another member would drop one of its properties. If false, the node
     * proposes the command and raises {@link Alarm.Kind#PROPERTY_DROPPED}. The proposing member's codec decides.
     */
    boolean isStrict();
}
