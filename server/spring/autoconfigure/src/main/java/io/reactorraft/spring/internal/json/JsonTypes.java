package io.reactorraft.spring.internal.json;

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
public interface JsonTypes {
    Pattern PLATFORM = Pattern.compile("(java|javax|jdk|sun|kotlin|com\\.fasterxml\\.jackson|tools\\.jackson)\\..*");

    /** Ends the name of a property that the deserializer does not list, although it is read. */
    String UNWRAPPED = " unwrapped";

    /** Ends the name of a property that is written, but not read. */
    String DERIVED = " derived";

    /** Whether the class is a primitive or belongs to the JDK, Kotlin or Jackson, and so is the same in every release of an application. */
    static boolean isOfPlatform(Class<?> type) {
        return type.isPrimitive() || PLATFORM.matcher(type.getName()).matches();
    }

    /** Jackson's own form of the type, which is equal for equal types. */
    Type resolve(Type type);

    Class<?> classOf(Type type);

    /** Returns the key type and element type of a container type, and the type arguments. */
    List<Type> parameters(Type type);

    /** Null unless the type is a map. */
    @Nullable
    Type keyOf(Type type);

    /** Null unless the type is a container, such as a list or an optional. */
    @Nullable
    Type contentOf(Type type);

    /** Whether the type can be read from the key of a map. */
    boolean readsKey(Type type);

    /** Whether the JSON of a value that is declared as this type names its class. */
    boolean hasTypeId(Type type);

    /** Finds an annotation of the class, also one that is inherited or mixed in. */
    @Nullable
    Annotation annotation(Type type, Class<? extends Annotation> annotation);

    boolean hasMixIn(Class<?> type);

    Reading reading(Type type);

    /** The properties that the class declares. Unlike {@link #reading}, this works even if one of them cannot be read. */
    List<Part> declared(Type type);

    /** Whether the class has a serializer that was made for it. */
    boolean hasOwnWriter(Class<?> type);

    /** The annotations that Jackson 2 and 3 do not share, and that change what is read. The first is {@code JsonDeserialize}. */
    List<Class<? extends Annotation>> ownAnnotations();

    /**
     * How a class is read.
     *
     * @param reader the class of its deserializer
     * @param self the class itself, without a name
     */
    record Reading(Class<?> reader, Kind kind, Part self, List<Part> properties) {
        /** How Jackson creates a value. */
        public enum Kind {
            BY_PROPERTIES,
            WITHOUT_CONSTRUCTOR,
            ABSTRACT,
            /** From a string or a number, for example, or by a deserializer of its own. */
            OTHER
        }
    }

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
}
