package io.reactorraft.json.internal.types;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Says which sealed types get a type id without an annotation, and what the ids are. */
public final class SealedTypes {
    public static final String PROPERTY = "@type";

    private SealedTypes() {}

    /** Whether the type is sealed and needs an automatic type id. JDK types and types whose annotations define their decoding do not. */
    public static boolean needsId(Class<?> type) {
        return type.isSealed()
                && Modifier.isAbstract(type.getModifiers())
                && !type.isEnum()
                && !JsonTypes.isOfPlatform(type)
                && Reflection.annotation(type, JsonTypeInfo.class) == null
                && Stream.of(type.getDeclaredMethods()).noneMatch(each -> each.isAnnotationPresent(JsonCreator.class))
                && Stream.of(type.getAnnotations())
                        .noneMatch(each -> each.annotationType().getSimpleName().equals("JsonDeserialize"));
    }

    /**
     * The classes that a value of the sealed type can have, by their ids.
     *
     * @throws IllegalArgumentException if two have the same id, since one would be read as the other
     */
    public static Map<String, Class<?>> byId(Class<?> sealed) {
        Map<String, Class<?>> classes = new HashMap<>();
        concrete(sealed).distinct().forEach(type -> {
            JsonTypeName given = type.getAnnotation(JsonTypeName.class);
            String id = given == null || given.value().isEmpty() ? type.getSimpleName() : given.value();
            Class<?> other = classes.put(id, type);
            if (other != null) {
                throw new IllegalArgumentException(other.getName() + " and " + type.getName() + " both have the name '"
                        + id + "' in JSON. Give one of them another name with @JsonTypeName.");
            }
        });
        return classes;
    }

    private static Stream<Class<?>> concrete(Class<?> type) {
        if (type.isEnum()) {
            return Stream.of(type);
        }
        Stream<Class<?>> below = type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(SealedTypes::concrete)
                : Stream.empty();
        return Modifier.isAbstract(type.getModifiers()) ? below : Stream.concat(Stream.of(type), below);
    }
}
