package io.reactorraft.codec;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/**
 * A {@link Codec} for commands whose classes change between releases of the application. The log records which commands each member can
 * read, and a node proposes only those that all members can, including members that are down. The starter's JSON codecs and
 * {@link ProtobufCodec} implement this interface.
 *
 * <p>Any other command waits for two election timeouts, and then fails with {@link RaftException.Overloaded}, which names the member and
 * the cause. For a change that a description cannot tell, such as a new check in a constructor, use
 * {@link io.reactorraft.evolution.VersionedCommands}.
 *
 * <p>Return this codec directly from {@link StateMachine#commandCodec}. Wrapping it in a plain codec disables the check.
 *
 * <p>Implementations must be thread-safe.
 *
 * <p>A restarted member holds all its commands back until it has caught up, because it must know the latest
 * descriptions.
 *
 * <p>A description also cannot tell a Protobuf field that is {@code required}, or what a deserializer or a
 * {@code JsonFormat} pattern of your own accepts. Nor does it look behind a type id that is deduced, external, or the
 * class name of a type that is not sealed. Declare a version for the commands that depend on such a change.
 */
public interface EvolvingCodec<T> extends Codec<T> {
    /**
     * Describes what this codec can read, such as the subtypes, properties and enum constants of its classes. The text must have 1 to
     * 262,144 characters, and must be the same in every process of a release. Called when the node is built, and must not block.
     */
    String describe();

    /**
     * Returns a function that names the parts of an encoded command which another codec would drop, change or fail on. The list is empty if
     * that codec reads the whole command. The buffer is read-only, and valid only during the call. Never called on an event loop.
     *
     * @param description what {@link #describe} has returned in another release, whose codec may be of another kind. It is empty for a
     *     member whose codec does not describe itself, or has not been recorded yet
     */
    Function<ByteBuffer, List<String>> unreadableParts(String description);
}
