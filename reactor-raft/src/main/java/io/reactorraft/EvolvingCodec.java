package io.reactorraft;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A {@link Codec} for commands whose classes change from one release of the application to the next. While members run different
 * releases, a node has the other release read each command before it proposes that command. The codecs of the starter's
 * {@code JsonCodecs} are of this kind.
 *
 * <p><b>Threads.</b> Any, and several at once.
 */
public interface EvolvingCodec<T> extends Codec<T> {

    /**
     * A fingerprint of what this codec can read, such as the properties, subtypes and enum constants of its classes. It must be the
     * same in every process of one release. Members do not ask each other while their shapes and versions are equal.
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
