package io.reactorraft.coordination.internal.rows;

import io.reactorraft.coordination.proto.KeyColumn;
import io.reactorraft.coordination.table.ShapeException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts the keys of one class to bytes and back. Immutable. */
public final class KeyLayout<K> {

    private static final Map<Class<?>, KeyColumn.Type> TYPES = Map.of(
            String.class, KeyColumn.Type.STRING,
            Integer.class, KeyColumn.Type.INTEGER,
            Long.class, KeyColumn.Type.INTEGER,
            Boolean.class, KeyColumn.Type.BOOLEAN,
            Instant.class, KeyColumn.Type.INSTANT,
            LocalDate.class, KeyColumn.Type.DATE);

    private final List<KeyColumn> columns = new ArrayList<>();
    private final KeyColumn.Type uuids;
    private final Part root;

    private sealed interface Part {
        Class<?> type();
    }

    private record Leaf(Class<?> type, KeyColumn column) implements Part {}

    private record Compound(Class<?> type, Constructor<?> constructor, List<Method> accessors, List<Part> parts)
            implements Part {}

    /** @throws IllegalArgumentException if the class cannot be a key */
    public KeyLayout(Class<K> type, KeyColumn.Type uuids) {
        this.uuids = uuids;
        this.root = partOf(type, "key", List.of());
    }

    private Part partOf(Class<?> declared, String name, List<Class<?>> outer) {
        Class<?> type = MethodType.methodType(declared).wrap().returnType();
        if (type.isRecord() && type.getRecordComponents().length > 0 && !outer.contains(type)) {
            return compoundOf(type, outer.isEmpty() ? "" : name + ".", outer);
        }
        KeyColumn.Type kind = type.isEnum() ? KeyColumn.Type.ENUM : type == UUID.class ? uuids : TYPES.get(type);
        if (kind == null) {
            throw new IllegalArgumentException("a key cannot be or contain " + type.getName()
                    + ": use a String, Integer, Long, Boolean, UUID, Instant, LocalDate or enum, or a record of these."
                    + " A Kotlin data class is a record with @JvmRecord");
        }
        KeyColumn.Builder column =
                KeyColumn.newBuilder().setName(name).setType(kind).setIsInt(type == Integer.class);
        if (type.isEnum()) {
            Stream.of(type.getEnumConstants()).forEach(each -> column.addConstants(((Enum<?>) each).name()));
        }
        columns.add(column.build());
        return new Leaf(type, columns.getLast());
    }

    private Compound compoundOf(Class<?> type, String path, List<Class<?>> outer) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        List<Class<?>> open = new ArrayList<>(outer);
        open.add(type);
        List<Part> parts = new ArrayList<>();
        components.forEach(each -> parts.add(partOf(each.getType(), path + each.getName(), open)));
        List<Method> accessors =
                components.stream().map(RecordComponent::getAccessor).toList();
        accessors.forEach(each -> each.setAccessible(true));
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return new Compound(type, constructor, accessors, parts);
        } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException("a record has its canonical constructor", impossible);
        }
    }

    public List<KeyColumn> columns() {
        return columns;
    }

    public byte[] append(byte[] prefix, K key) {
        return append(prefix, root, key);
    }

    /** Appends a whole key, or the leading components of a record. */
    public byte[] appendLeading(byte[] prefix, @Nullable Object[] values) {
        List<Part> parts = root instanceof Compound compound
                        && !(values.length == 1 && root.type().isInstance(values[0]))
                ? compound.parts()
                : List.of(root);
        if (values.length == 0 || values.length > parts.size()) {
            throw new IllegalArgumentException("the key " + describe(columns) + " takes 1 to " + parts.size()
                    + " components, got " + values.length);
        }
        byte[] key = prefix;
        for (int i = 0; i < values.length; i++) {
            key = append(key, parts.get(i), values[i]);
        }
        return key;
    }

    private byte[] append(byte[] prefix, Part part, @Nullable Object value) {
        if (value == null
                || !(part.type().isInstance(value) || (part.type() == Long.class && value instanceof Integer))) {
            throw new IllegalArgumentException("the key " + describe(columns) + " needs "
                    + part.type().getName()
                    + (part instanceof Leaf leaf ? " as its " + leaf.column().getName() : "") + ", got "
                    + (value == null ? "null" : value.getClass().getName()));
        }
        return switch (part) {
            case Leaf leaf -> KeyBytes.concat(prefix, KeyBytes.of(leaf.column(), value));
            case Compound compound -> {
                byte[] key = prefix;
                for (int i = 0; i < compound.parts().size(); i++) {
                    key = append(
                            key,
                            compound.parts().get(i),
                            component(compound.accessors().get(i), value));
                }
                yield key;
            }
        };
    }

    private static @Nullable Object component(Method accessor, Object key) {
        try {
            return accessor.invoke(key);
        } catch (ReflectiveOperationException failed) {
            throw new IllegalArgumentException(accessor + " failed", failed.getCause());
        }
    }

    /** Returns the key that the class makes of these bytes. Its constructor may change the components, so that it has other bytes. */
    @SuppressWarnings("unchecked") // the root is of that class
    public K read(ByteBuffer bytes) {
        return (K) read(root, bytes, false);
    }

    /** Like {@link #read}, but fails unless the key leads back to these bytes. */
    @SuppressWarnings("unchecked")
    public K readExactly(ByteBuffer bytes) {
        return (K) read(root, bytes, true);
    }

    private static Object read(Part part, ByteBuffer bytes, boolean isExact) {
        try {
            return switch (part) {
                case Leaf leaf -> typed(leaf, KeyBytes.read(leaf.column(), bytes));
                case Compound compound -> construct(compound, bytes, isExact);
            };
        } catch (ReflectiveOperationException | ArithmeticException refused) {
            throw new ShapeException(part.type().getName() + " cannot hold a stored key", refused);
        }
    }

    private static Object construct(Compound compound, ByteBuffer bytes, boolean isExact)
            throws ReflectiveOperationException {
        Object[] components = new Object[compound.parts().size()];
        Arrays.setAll(components, i -> read(compound.parts().get(i), bytes, isExact));
        Object key = compound.constructor().newInstance(components);
        for (int i = 0; isExact && i < components.length; i++) {
            Method accessor = compound.accessors().get(i);
            if (!components[i].equals(accessor.invoke(key))) {
                throw new ShapeException(
                        compound.type().getName() + " changes the component '" + accessor.getName()
                                + "' of a stored key, so that no key would find that row",
                        null);
            }
        }
        return key;
    }

    private static Object typed(Leaf leaf, Object value) {
        if (leaf.type().isEnum()) {
            return leaf.type()
                    .getEnumConstants()[leaf.column().getConstantsList().indexOf((String) value)];
        }
        return leaf.type() == Integer.class ? (Object) Math.toIntExact((Long) value) : value;
    }

    /** Whether stored keys keep their meaning. A component may get a name that no other had, and an enum more constants at its end. */
    public static boolean continues(List<KeyColumn> earlier, List<KeyColumn> later) {
        List<String> names = earlier.stream().map(KeyColumn::getName).toList();
        return earlier.size() == later.size()
                && IntStream.range(0, later.size()).allMatch(i -> {
                    KeyColumn now = later.get(i);
                    List<String> constants = earlier.get(i).getConstantsList();
                    return now.getType() == earlier.get(i).getType()
                            && (!now.getIsInt() || earlier.get(i).getIsInt())
                            && (!names.contains(now.getName()) || names.get(i).equals(now.getName()))
                            && Collections.indexOfSubList(now.getConstantsList(), constants) == 0;
                });
    }

    public static String describe(List<KeyColumn> columns) {
        return columns.stream()
                .map(column -> column.getName() + " "
                        + (column.getType() == KeyColumn.Type.INTEGER && !column.getIsInt()
                                ? "long"
                                : column.getType()
                                        .name()
                                        .toLowerCase(Locale.ROOT)
                                        .replace("signed_", ""))
                        + (column.getConstantsCount() == 0 ? "" : " " + column.getConstantsList()))
                .collect(Collectors.joining(", ", "(", ")"));
    }
}
