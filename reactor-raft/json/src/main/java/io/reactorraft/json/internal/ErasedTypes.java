package io.reactorraft.json.internal;

import io.reactorraft.codec.LossyValueException;
import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.Reflection;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tables are given only a {@code Class}, so they do not learn the type arguments of a generic class. */
final class ErasedTypes {
    static final String CURE = "Use a class without type parameters, such as record Orders(List<Order> all)";

    /** Stands for a type argument that is erased, so that {@link TypeCheck} finds out whether a stored property depends on it. */
    enum Unknown {}

    private ErasedTypes() {}

    /** Returns the class with {@link Unknown} for each type parameter that has no useful bound, or null if there is nothing to check. */
    static @Nullable Type marked(Class<?> type, JsonTypes types) {
        Class<?>[] arguments = Stream.of(type.getTypeParameters())
                .map(Reflection::classOf)
                .map(bound -> TypeCheck.UNTYPED.contains(bound) ? Unknown.class : bound)
                .toArray(Class<?>[]::new);
        if (JsonTypes.isOfPlatform(type) || !List.of(arguments).contains(Unknown.class)) {
            return null;
        }
        try {
            Type marked = types.mapper().getTypeFactory().constructParametricType(type, arguments);
            types.reading(marked);
            return marked;
        } catch (RuntimeException _) {
            return null; // an annotation names the class that is read
        }
    }

    /**
     * Guards the writer of a generic class. A {@code List} of strings comes back, so its class cannot be refused. But a set or an array in
     * that list would count as written, and come back as a list.
     */
    static <T> Function<T, byte[]> guard(Class<T> type, Function<T, byte[]> writer) {
        if (type.getTypeParameters().length == 0 || !JsonTypes.isOfPlatform(type)) {
            return writer;
        }
        String refusal = type.getSimpleName()
                + " has contents that JSON does not give back, because their type is erased. " + CURE;
        return value -> {
            byte[] json;
            try {
                json = writer.apply(value);
            } catch (LossyValueException lossy) {
                throw new LossyValueException(refusal, lossy);
            }
            if (!contents(value).allMatch(ErasedTypes::isPlain)) {
                throw new LossyValueException(refusal, null);
            }
            return json;
        };
    }

    private static Stream<?> contents(Object value) {
        return switch (value) {
            case Collection<?> elements -> elements.stream();
            case Map<?, ?> map -> map.values().stream();
            default -> Stream.empty();
        };
    }

    private static boolean isPlain(@Nullable Object value) {
        return switch (value) {
            case null -> true;
            case List<?> _, Map<?, ?> _ -> contents(value).allMatch(ErasedTypes::isPlain);
            case Collection<?> _, Object[] _ -> false;
            default -> !ValueLayouts.isTree(value.getClass());
        };
    }

    /** Whether each value of this type comes back if it is read as {@code Object}. */
    static boolean isPlain(Type type, JsonTypes types) {
        Class<?> raw = types.classOf(type);
        Type key = types.keyOf(type);
        return (raw == List.class || raw == Collection.class || raw == Map.class)
                ? (key == null || types.classOf(key) == String.class)
                        && types.parameters(type).stream().allMatch(each -> isPlain(each, types))
                : List.of(String.class, Boolean.class, Integer.class, Double.class, Object.class)
                        .contains(raw);
    }
}
