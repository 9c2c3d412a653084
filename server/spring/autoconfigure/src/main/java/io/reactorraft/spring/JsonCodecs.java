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
 * remove them.
 */
public interface JsonCodecs {

    /** The codec of a class. */
    <T> Codec<T> of(Class<T> type);

    /** The codec of a generic type, for instance {@code new ParameterizedTypeReference<List<Order>>() {}}. */
    <T> Codec<T> of(ParameterizedTypeReference<T> type);
}
