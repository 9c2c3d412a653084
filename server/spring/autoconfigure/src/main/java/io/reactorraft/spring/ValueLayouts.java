package io.reactorraft.spring;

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
import org.springframework.util.ClassUtils;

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
        /** Nothing but its fields. */
        OBJECT,
        /** A list, an array, an optional, or a collection that is no set. */
        SEQUENCE,
        SET,
        MAP
    }

    /** A container has fields if the application has extended a class such as {@code ArrayList}. */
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
        boolean hasFields = kind == Kind.OBJECT || (kind != Kind.VALUE && kind != Kind.TEXT && extendsContainer(type));
        return new Layout(kind, hasFields ? StoredClasses.fields(type) : List.of());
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
            return hasEquals(type) && type != URL.class && !type.getName().contains(".jackson.")
                    ? Kind.VALUE
                    : Kind.TEXT;
        }
        // A library's class with a serializer of its own, such as an amount of money, may have caches in its fields.
        return !type.isRecord() && hasEquals(type) && mapping.types().hasOwnWriter(type) ? Kind.VALUE : Kind.OBJECT;
    }

    private static boolean hasEquals(Class<?> type) {
        return ClassUtils.getMethod(type, "equals", Object.class).getDeclaringClass() != Object.class;
    }

    private static boolean extendsContainer(Class<?> type) {
        Class<?> parent = type.getSuperclass();
        return parent != null
                && parent.getPackageName().equals("java.util")
                && !Modifier.isAbstract(parent.getModifiers());
    }

    /** The elements of a {@link Kind#SEQUENCE} or {@link Kind#SET}. */
    static Collection<?> elements(Object value) {
        if (value instanceof Collection<?> collection) {
            return collection;
        }
        if (value instanceof Optional<?> optional) {
            return optional.isEmpty() ? List.of() : List.of(optional.get());
        }
        if (value instanceof AtomicReference<?> reference) {
            return Collections.singletonList(reference.get());
        }
        return value instanceof Map.Entry<?, ?> entry
                ? Arrays.asList(entry.getKey(), entry.getValue())
                : Arrays.asList((Object[]) value);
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
