package io.reactorraft.json.internal;

import io.reactorraft.json.internal.types.Reflection;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Hashes a Java value alike in every process. Sets and maps count without their order. A field that is null, zero, false or empty does not
 * count, because members that loaded a snapshot of an earlier release may have any of these in a new property.
 */
final class ValueHash {
    private static final long EMPTY = 0;

    private final ValueLayouts layouts;

    /** The objects that are being hashed. A cycle passes through one that is no record. */
    private final Set<Object> open = Collections.newSetFromMap(new IdentityHashMap<>(4));

    private ValueHash(ValueLayouts layouts) {
        this.layouts = layouts;
    }

    static long of(@Nullable Object value, ValueLayouts layouts) {
        return new ValueHash(layouts).hash(value);
    }

    private long hash(@Nullable Object value) {
        if (value == null || value instanceof String) {
            return Objects.hashCode(value);
        }
        ValueLayouts.Layout layout = layouts.of(value.getClass());
        return switch (layout.kind()) {
            case VALUE, TEXT -> ofLeaf(value);
            case OPAQUE -> EMPTY;
            case OBJECT -> ofObject(value, layout.fields());
            case SEQUENCE -> ofSequence(ValueLayouts.elements(value));
            case SET -> ofSet((Set<?>) value);
            case MAP -> ofMap((Map<?, ?>) value);
        };
    }

    @SuppressWarnings("JavaUtilDate") // the application has chosen it
    private long ofLeaf(Object leaf) {
        if (leaf instanceof Long || leaf instanceof Integer || leaf instanceof Short || leaf instanceof Byte) {
            return ((Number) leaf).longValue();
        }
        if (leaf instanceof Double || leaf instanceof Float) {
            return Double.doubleToLongBits(((Number) leaf).doubleValue());
        }
        if (leaf instanceof Boolean isSet) {
            return isSet ? 1 : EMPTY;
        }
        if (leaf instanceof BigDecimal decimal) {
            return decimal.signum() == 0
                    ? EMPTY
                    : decimal.stripTrailingZeros().toString().hashCode();
        }
        if (leaf instanceof Enum<?> constant) {
            return constant.name().hashCode();
        }
        if (leaf instanceof Date date) {
            return date.getTime();
        }
        if (leaf instanceof byte[] bytes) {
            return bytes.length == 0 ? EMPTY : Arrays.hashCode(bytes);
        }
        if (ValueLayouts.isTree(leaf.getClass())) { // the class of a number in a tree depends on who made it
            return Objects.hashCode(layouts.text(leaf));
        }
        boolean showsValue =
                leaf instanceof UUID || leaf.getClass().getPackageName().equals("java.time");
        return showsValue
                ? leaf.toString().hashCode()
                : mix(leaf.getClass().getName().hashCode()) + Objects.hashCode(layouts.text(leaf));
    }

    private long ofObject(Object value, List<Field> fields) {
        boolean mayRecur = !(value instanceof Record);
        if (mayRecur && !open.add(value)) {
            return EMPTY;
        }
        // The name of a lambda's class differs between processes.
        long sum = value.getClass().isHidden() ? 1 : value.getClass().getName().hashCode();
        for (Field field : fields) {
            long part = hash(Reflection.valueOf(field, value));
            sum += part == EMPTY ? 0 : mix(mix(field.getName().hashCode()) + part);
        }
        if (mayRecur) {
            open.remove(value);
        }
        return sum;
    }

    private long ofSequence(Collection<?> elements) {
        long hash = EMPTY;
        for (Object element : elements) {
            hash = mix(mix(hash) + hash(element));
        }
        return hash;
    }

    private long ofSet(Set<?> elements) {
        long sum = EMPTY;
        for (Object element : elements) {
            sum += mix(hash(element));
        }
        return sum;
    }

    private long ofMap(Map<?, ?> map) {
        long sum = EMPTY;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            sum += mix(mix(hash(entry.getKey())) + hash(entry.getValue()));
        }
        return sum;
    }

    /** Spreads the bits, so that sums of small numbers do not cancel out. */
    private static long mix(long hash) {
        long spread = (hash + 0x632BE59BD9B4E019L) * 0x9E3779B97F4A7C15L;
        spread = (spread ^ (spread >>> 32)) * 0x9E3779B97F4A7C15L;
        return spread ^ (spread >>> 29);
    }
}
