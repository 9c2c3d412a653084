package io.reactorraft.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a mapper of Jackson 2 or 3 knows about types. A method fails if Jackson cannot handle the type.
 *
 * <p><b>Threads.</b> Any.
 */
interface JsonTypes {
    Pattern PLATFORM = Pattern.compile("(java|javax|jdk|sun|kotlin|com\\.fasterxml\\.jackson|tools\\.jackson)\\..*");

    /** Whether the class is a primitive or belongs to the JDK, Kotlin or Jackson, and so is the same in every release of an application. */
    static boolean isOfPlatform(Class<?> type) {
        return type.isPrimitive() || PLATFORM.matcher(type.getName()).matches();
    }

    /** Jackson's own form of the type, which is equal for equal types. */
    Type resolve(Type type);

    Class<?> classOf(Type type);

    /** Returns the key type and element type of a container type, and the type arguments. */
    List<Type> parameters(Type type);

    Reading reading(Type type);

    /** Returns which fields and methods Jackson writes, or null for a class that is not written property by property. */
    @Nullable
    Writing writing(Class<?> type);

    /** The annotations that Jackson 2 and 3 do not share, and that change what is read. */
    List<Class<? extends Annotation>> ownAnnotations();

    /**
     * How a class is read.
     *
     * @param reader the class of its deserializer
     * @param self the class itself, without a name
     */
    record Reading(Class<?> reader, Part self, List<Part> properties) {}

    /**
     * A class or a property.
     *
     * @param base the class that the subtypes extend, which for a container is that of its contents
     * @param annotations finds an annotation, also one that is inherited or mixed in
     */
    record Part(
            String name,
            Type type,
            Class<?> base,
            Function<Class<? extends Annotation>, @Nullable Annotation> annotations,
            List<Subtype> subtypes) {}

    /** A subtype, with the type id that was given to it, if any. */
    record Subtype(Class<?> type, @Nullable String id) {}

    /** The names of the fields and methods that are written, and of those that the application tells Jackson to ignore. */
    record Writing(List<String> written, List<String> ignored) {}
}
