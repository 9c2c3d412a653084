package io.reactorraft.spring;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Compares objects by what their fields hold, since the classes of commands need not have an {@code equals}. */
final class Contents {
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            if (!type.isArray() && !Enum.class.isAssignableFrom(type) && !JsonTypes.isOfPlatform(type)) {
                ReflectionUtils.doWithFields(type, fields::add, Contents::holdsData);
            }
            return List.copyOf(fields);
        }
    };

    private final IdentityHashMap<Object, Long> known = new IdentityHashMap<>();

    private Contents() {}

    /** The fields of an application's class that are neither static, nor transient, nor made by a compiler. */
    static List<Field> fields(Class<?> type) {
        return FIELDS.get(type);
    }

    private static boolean holdsData(Field field) {
        return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && !field.isSynthetic()
                && !field.getName().contains("$")
                && !JsonTypes.isOfPlatform(field.getDeclaringClass())
                && field.trySetAccessible();
    }

    /** Returns the elements of a container, such as a collection, or null if the value is not a container. */
    static @Nullable Collection<?> elements(Object value) {
        if (value instanceof Collection<?> collection) {
            return collection;
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet();
        }
        if (value instanceof Map.Entry<?, ?> entry) {
            return Arrays.asList(entry.getKey(), entry.getValue());
        }
        if (value instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        if (value instanceof AtomicReference<?> reference) {
            return Optional.ofNullable(reference.get()).stream().toList();
        }
        return value instanceof Object[] array ? Arrays.asList(array) : null;
    }

    /** Whether the value is null, zero, false, or without elements. */
    static boolean isEmpty(@Nullable Object value) {
        if (value == null || value instanceof Number) {
            return value == null || ((Number) value).doubleValue() == 0;
        }
        Collection<?> elements = elements(value);
        return elements == null ? Set.of(false, '\0', "").contains(value) : elements.isEmpty();
    }

    /**
     * Returns a hash that is equal for objects with the same field values. It ignores what JSON does not keep: the class of a number, and
     * the offset of a time.
     */
    static long hash(@Nullable Object value) {
        return new Contents().hash(value, 0);
    }

    private long hash(@Nullable Object value, int depth) {
        if (value == null || depth > ReadLimits.SAFE_DEPTH) {
            return 0;
        }
        Collection<?> parts = elements(value);
        if (parts == null && fields(value.getClass()).isEmpty()) {
            return mix(plain(value).hashCode());
        }
        Long before = known.putIfAbsent(value, 0L);
        if (before != null) {
            return before;
        }
        boolean isOrdered = !(value instanceof Set<?> || value instanceof Map<?, ?>);
        long hash = parts == null ? value.getClass().getName().hashCode() : 1;
        for (Object part : parts == null ? values(value) : parts) {
            hash = (isOrdered ? hash * 31 : hash) + mix(hash(part, depth + 1));
        }
        // Do not cache the hash of a map entry, because some maps reuse one object for all their entries.
        if (value instanceof Map.Entry<?, ?>) {
            known.remove(value);
        } else {
            known.put(value, hash);
        }
        return hash;
    }

    private static List<?> values(Object bean) {
        return fields(bean.getClass()).stream()
                .map(field -> ReflectionUtils.getField(field, bean))
                .toList();
    }

    private static Object plain(Object value) {
        // URL.hashCode() must be avoided, because it performs a blocking DNS lookup.
        if (value instanceof Number
                || value instanceof CharSequence
                || value instanceof AtomicBoolean
                || value instanceof URL) {
            return value.toString();
        }
        if (value instanceof OffsetDateTime time) {
            return time.toInstant();
        }
        if (value instanceof ZonedDateTime time) {
            return time.toInstant();
        }
        if (value instanceof byte[] bytes) {
            return Arrays.hashCode(bytes);
        }
        if (value.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(value))
                    .mapToObj(index -> Array.get(value, index))
                    .toList();
        }
        // An object with an identity hash code, such as a lock, has no value to compare.
        boolean hasNoContents = value.hashCode() == System.identityHashCode(value) && !(value instanceof Enum<?>);
        return hasNoContents ? value.getClass() : value;
    }

    private static long mix(long hash) {
        long spread = (hash + 1) * 0x9E3779B97F4A7C15L;
        return spread ^ (spread >>> 29);
    }
}
