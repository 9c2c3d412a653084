package io.reactorraft.json.internal;

import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.Reflection;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says how a Java value is taken apart, for {@link ValueComparison} and {@link ValueHash}. The application's {@code equals} and
 * {@code hashCode} are not asked, because they often cover only an id.
 *
 * <p><b>Threads.</b> Any.
 */
final class ValueLayouts {
    enum Kind {
        /** A leaf with an {@code equals} that compares values. */
        VALUE,
        /** A leaf that is compared by its JSON. */
        TEXT,
        /** A class of the platform whose JSON has only what its getters tell, such as {@code Random}. No copy counts as equal. */
        OPAQUE,
        /** Nothing but its fields. */
        OBJECT,
        /** A list, an array, an optional, or a collection that is no set. */
        SEQUENCE,
        SET,
        MAP
    }

    /**
     * The parts of a class.
     *
     * @param fields a container has some if the application has extended a class such as {@code ArrayList}
     */
    record Layout(Kind kind, List<Field> fields) {}

    private final Map<Class<?>, Layout> layouts = new ConcurrentHashMap<>();
    private final JsonMapping mapping;

    ValueLayouts(JsonMapping mapping) {
        this.mapping = mapping;
    }

    Layout of(Class<?> type) {
        Layout known = layouts.get(type);
        return known != null ? known : layouts.computeIfAbsent(type, this::find);
    }

    private Layout find(Class<?> type) {
        Kind kind = kindOf(type);
        return switch (kind) {
            case VALUE, TEXT, OPAQUE -> new Layout(kind, List.of());
            case OBJECT -> new Layout(kind, StoredClasses.fields(type));
            case SEQUENCE, SET, MAP -> new Layout(kind, fieldsBesideElements(type));
        };
    }

    private Kind kindOf(Class<?> type) {
        if (Map.class.isAssignableFrom(type)) {
            return Kind.MAP;
        }
        if (Set.class.isAssignableFrom(type)) {
            return Kind.SET;
        }
        if (Stream.of(Collection.class, Object[].class, Optional.class, AtomicReference.class, Map.Entry.class)
                .anyMatch(each -> each.isAssignableFrom(type))) {
            return Kind.SEQUENCE;
        }
        if (type.isArray() || Enum.class.isAssignableFrom(type) || StoredClasses.singleton(type) != null) {
            return Kind.VALUE;
        }
        if (JsonTypes.isOfPlatform(type)) {
            // URL.equals() blocks on DNS, and a tree of Jackson tells the number 5 as a long from 5 as an int.
            if (hasEquals(type) && type != URL.class && !isTree(type)) {
                return Kind.VALUE;
            }
            boolean isLockOrError = type == Object.class
                    || type.getPackageName().endsWith(".locks")
                    || Throwable.class.isAssignableFrom(type);
            return isLockOrError || mapping.types().hasOwnWriter(type) ? Kind.TEXT : Kind.OPAQUE;
        }
        // A library's class with a serializer from a module, such as an amount of money, may have caches in its fields.
        boolean isOfLibrary = !type.isRecord()
                && Stream.of(type.getAnnotations())
                        .noneMatch(each -> each.annotationType().getSimpleName().equals("JsonSerialize"));
        return isOfLibrary && hasEquals(type) && mapping.types().hasOwnWriter(type) ? Kind.VALUE : Kind.OBJECT;
    }

    static boolean isTree(Class<?> type) {
        return type.getName().contains(".jackson.");
    }

    private static boolean hasEquals(Class<?> type) {
        return hasMethod(type, "equals", Object.class);
    }

    /** Whether the class has such a public method, other than from {@code Object}. */
    private static boolean hasMethod(Class<?> type, String name, Class<?> parameter) {
        try {
            return type.getMethod(name, parameter).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException _) {
            return false;
        }
    }

    /** Unless a class of the platform holds the elements, only a field that can be set from outside is known to hold something else. */
    private static List<Field> fieldsBesideElements(Class<?> type) {
        Class<?> base = type;
        while (!JsonTypes.isOfPlatform(base)) {
            base = base.getSuperclass();
        }
        boolean holdsElements = base != Object.class && !Modifier.isAbstract(base.getModifiers());
        return StoredClasses.fields(type).stream()
                .filter(field -> holdsElements
                        || (Modifier.isPublic(field.getModifiers()) && !Modifier.isFinal(field.getModifiers()))
                        || hasMethod(type, Reflection.setterOf(field.getName()), field.getType()))
                .toList();
    }

    /** The elements of a {@link Kind#SEQUENCE} or {@link Kind#SET}. */
    static Collection<?> elements(Object value) {
        return switch (value) {
            case Collection<?> collection -> collection;
            case Optional<?> optional -> optional.isEmpty() ? List.of() : List.of(optional.get());
            case AtomicReference<?> reference -> Collections.singletonList(reference.get());
            case Map.Entry<?, ?> entry -> Arrays.asList(entry.getKey(), entry.getValue());
            default -> Arrays.asList((Object[]) value);
        };
    }

    /** The JSON of a leaf; null if it has none, as for a lock. */
    @Nullable
    String text(Object leaf) {
        try {
            return new String(mapping.bind(leaf.getClass()).write(leaf), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException unwritable) {
            return null;
        }
    }
}
