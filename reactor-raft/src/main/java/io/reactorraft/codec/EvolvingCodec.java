package io.reactorraft.codec;

import io.reactorraft.Alarm;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A {@link Codec} for commands whose classes change from one release of the application to the next. While members run different
 * releases, a node has the other release read each command before it proposes that command. The codecs of the starter's
 * {@code JsonCodecs} are of this kind.
 *
 * <p>A command that the other release cannot decode fails with {@link RaftException.Overloaded}, which names the member and the cause,
 * and never enters the log. Members with release 0.6 of this library or an earlier one cannot be asked. A member that answers no ping,
 * or has halted, is not asked until it answers again. {@link io.reactorraft.evolution.VersionedCommands} protect those, too. If a
 * member answers a ping but does not read the command in time, and no other member of its release does, the command fails in the same
 * way.
 *
 * <p>The node must get this codec itself from {@link StateMachine#commandCodec}. A codec that only wraps it is an ordinary one.
 *
 * <p><b>Threads.</b> Any, and several at once.
 */
public interface EvolvingCodec<T> extends Codec<T> {

    /**
     * A fingerprint of what this codec can read, such as the properties, subtypes and enum constants of its classes. It must be the
     * same in every process of one release. Members do not ask each other while their shapes and versions are equal. Called at the
     * node's start, on a thread that may block.
     */
    long shape();

    /**
     * The properties of this command that have a value, and that {@link #decode} would drop. Each is named by its path.
     *
     * @param command is read-only, and valid only during the call
     */
    List<String> unknownProperties(ByteBuffer command);

    /**
     * Whether a command is refused if another member would drop one of its properties. Otherwise the command is proposed, and the node
     * raises {@link Alarm.Kind#PROPERTY_DROPPED}. The answer of the proposing member's codec counts.
     */
    boolean isStrict();
}
