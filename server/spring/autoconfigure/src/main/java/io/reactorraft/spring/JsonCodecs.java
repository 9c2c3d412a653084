package io.reactorraft.spring;

import io.reactorraft.Codec;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Codecs that write values as JSON, with Jackson 2 or 3. Both write the same. Of the settings of the application's web API, only the way in
 * which it names properties counts, and values with other names are still read. A command that cannot be read back is refused.
 *
 * <p>Jackson limits the length of the strings, names and numbers that it reads. A command beyond those limits is refused. Other values, such
 * as a state, are read whatever their length. With a mapper of yours its limits count, and no value beyond them is written.
 *
 * <p>For another format, define a bean of type {@code Jackson3Codecs} or {@code Jackson2Codecs} with a mapper of yours.
 *
 * <p>The log keeps old commands, so a changed class has to read what an earlier one wrote: add fields, and do not rename or
 * remove them. The codecs are {@link io.reactorraft.codec.EvolvingCodec}s, so members of another release read a command before it is proposed.
 */
public interface JsonCodecs {

    /** The lenient codec of a class. For commands, prefer {@link #strict(Class)}. */
    <T> Codec<T> of(Class<T> type);

    /** The codec of a generic type, for instance {@code new ParameterizedTypeReference<List<Order>>() {}}. */
    <T> Codec<T> of(ParameterizedTypeReference<T> type);

    /**
     * The codec of a class of commands, which refuses a command rather than lose a part of it: a field that Jackson does not write, or a
     * property that a member of another release would drop. It writes and reads the same JSON as {@link #of(Class)}.
     *
     * <p>A new property has only those commands refused in which it is written and is not null. So give a new primitive or collection
     * {@code @JsonInclude(NON_DEFAULT)}.
     *
     * @throws UnsupportedOperationException if {@link #of(Class)} returns no codec of {@link Jackson2Codecs} or {@link Jackson3Codecs}
     */
    default <T> Codec<T> strict(Class<T> type) {
        return asStrict(of(type));
    }

    /** The {@linkplain #strict(Class) strict} codec of a generic type. */
    default <T> Codec<T> strict(ParameterizedTypeReference<T> type) {
        return asStrict(of(type));
    }

    private <T> Codec<T> asStrict(Codec<T> codec) {
        if (codec instanceof JsonCodec<T> json) {
            return json.strict();
        }
        throw new UnsupportedOperationException(getClass().getName()
                + " has no strict codecs. Override its methods strict(...), or use Jackson2Codecs or Jackson3Codecs.");
    }
}
