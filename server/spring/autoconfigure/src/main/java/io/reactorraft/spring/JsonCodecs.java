package io.reactorraft.spring;

import io.reactorraft.Codec;
import io.reactorraft.json.internal.JsonCodec;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Creates codecs that encode values as JSON, with Jackson 3. Of the JSON settings of the application's web API, only the
 * property naming strategy applies, and values written with other names remain readable.
 *
 * <p>The codecs are {@link io.reactorraft.codec.ExactCodec}s. They write a value only if its decoded copy is the same, and they refuse to
 * decode a property that the class does not read, unless its value is null, zero, false or empty. Creating a codec fails with an
 * {@link IllegalArgumentException} if values of the type cannot come back.
 *
 * <p>Jackson limits the length of the strings, names and numbers that it reads. A command that exceeds those limits is
 * rejected. Other values, such as a state, are read regardless of their length. If you supply your own mapper, its
 * limits apply, and no value that exceeds them is written.
 *
 * <p>To use another format, define a {@link Jackson3Codecs} bean with your own mapper.
 *
 * <p>The log keeps old commands, so a class must be able to read what its earlier versions wrote, for example with a
 * {@link JsonMigration}. The codecs are {@link io.reactorraft.codec.EvolvingCodec}s, so during a rollout, a command
 * is proposed only if all members can read it.
 *
 * <p>Unlike in a {@link JsonMachine}, a sealed interface needs {@code JsonTypeInfo} and {@code JsonSubTypes}, a set in
 * a command has no defined order, and a set that is declared as {@code Collection} comes back as a list.
 *
 * <p>Results and the values of a shared map are read even if that drops data, so that an instance can read what a newer
 * release wrote.
 *
 * <p>The starter's settings also read what earlier releases wrote with Jackson 2. The JSON is identical, except that
 * Jackson 3 includes the time of day when it writes a {@code java.sql.Date}.
 */
public interface JsonCodecs {

    /** Returns a JSON codec for a class. For commands, prefer {@link #strict(Class)}. */
    <T> Codec<T> of(Class<T> type);

    /** Like {@link #of(Class)}, but for a generic type, such as {@code new ParameterizedTypeReference<List<Order>>() {}}. */
    <T> Codec<T> of(ParameterizedTypeReference<T> type);

    /**
     * Returns a codec that rejects a command if a member of another release would drop one of its properties, even one whose value is
     * zero, false or empty. The JSON is the same as with {@link #of(Class)}.
     *
     * <p>A newly added property causes a rejection only if it is written and is not null. So annotate a new primitive
     * or collection property with {@code @JsonInclude(NON_DEFAULT)}.
     *
     * @throws UnsupportedOperationException if {@link #of(Class)} returns a codec that was not created by
     *     {@link Jackson3Codecs}
     */
    default <T> Codec<T> strict(Class<T> type) {
        return asStrict(of(type));
    }

    /** Like {@link #strict(Class)}, but for a generic type. */
    default <T> Codec<T> strict(ParameterizedTypeReference<T> type) {
        return asStrict(of(type));
    }

    private <T> Codec<T> asStrict(Codec<T> codec) {
        if (codec instanceof JsonCodec<T> json) {
            return json.strict();
        }
        throw new UnsupportedOperationException(getClass().getName()
                + " has no strict codecs. Override its methods strict(...), or use Jackson3Codecs.");
    }
}
