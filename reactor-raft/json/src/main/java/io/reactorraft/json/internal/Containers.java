package io.reactorraft.json.internal;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.OrderedPMap;
import org.pcollections.OrderedPSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/** Chooses the class of a collection or map that is read, where Jackson has none, or chooses one that behaves differently. */
final class Containers {
    private static final String PERSISTENT = "org.pcollections.";

    /** Jackson reads the elements into {@code buffer}, and {@code finish} makes the declared container of that. */
    record Conversion(Class<?> buffer, UnaryOperator<Object> finish) {}

    private Containers() {}

    static boolean isPersistent(Class<?> type) {
        return type.getName().startsWith(PERSISTENT);
    }

    /**
     * Null if Jackson's own choice stands.
     *
     * @param key the class of a map's keys, or of a collection's elements
     */
    static @Nullable Conversion of(Class<?> declared, Class<?> key, Dialect dialect) {
        if (isPersistent(declared)) {
            return Persistent.of(declared.getSimpleName());
        }
        boolean ofEnum = dialect.isExact() && key.isEnum();
        // A HashSet of enum constants has another order in each process.
        if (declared == Set.class && (dialect.isExact() || dialect.ofMachine() || key.isEnum())) {
            return new Conversion(LinkedHashSet.class, set -> ofEnum ? asEnumSet((Set<?>) set, key) : set);
        }
        return declared == Map.class && ofEnum
                ? new Conversion(LinkedHashMap.class, map -> asEnumMap((Map<?, ?>) map, key))
                : null;
    }

    /** Null unless the elements need the check of {@link Narrowing}, which Jackson's readers of primitive arrays pass by. */
    static @Nullable Conversion ofArray(Class<?> element) {
        if (element != float.class && element != double.class) {
            return null;
        }
        return new Conversion(ArrayList.class, read -> {
            List<?> numbers = (List<?>) read;
            Object array = Array.newInstance(element, numbers.size());
            for (int i = 0; i < numbers.size(); i++) {
                Array.set(array, i, Objects.requireNonNullElse(numbers.get(i), 0));
            }
            return array;
        });
    }

    /** An {@code EnumSet} can do all that another set in its order can, but {@code EnumSet.copyOf} fails for another empty set. */
    @SuppressWarnings({"unchecked", "rawtypes"})
    private static Object asEnumSet(Set<?> set, Class<?> type) {
        if (!isInDeclaredOrder(set)) {
            return set;
        }
        EnumSet constants = EnumSet.noneOf((Class) type);
        constants.addAll(set);
        return constants;
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static Object asEnumMap(Map<?, ?> map, Class<?> type) {
        if (!isInDeclaredOrder(map.keySet())) {
            return map;
        }
        EnumMap byConstant = new EnumMap(type);
        byConstant.putAll(map);
        return byConstant;
    }

    @SuppressWarnings("EnumOrdinal") // it is the order of an EnumSet
    private static boolean isInDeclaredOrder(Set<?> constants) {
        int last = -1;
        for (Object each : constants) {
            if (!(each instanceof Enum<?> constant) || constant.ordinal() < last) {
                return false;
            }
            last = constant.ordinal();
        }
        return true;
    }

    /** A class of its own, because PCollections is optional. */
    private static final class Persistent {
        static @Nullable Conversion of(String type) {
            return switch (type) {
                case "PMap", "HashPMap" -> ofMap(HashTreePMap::from);
                case "OrderedPMap" -> ofMap(OrderedPMap::from);
                case "PSortedMap", "TreePMap" -> ofMap(map -> TreePMap.fromSortedMap(new TreeMap<>(map)));
                case "PSet", "MapPSet" -> ofList(HashTreePSet::from);
                case "OrderedPSet" -> ofList(OrderedPSet::from);
                case "PSortedSet", "TreePSet" -> ofList(list -> TreePSet.fromSortedSet(new TreeSet<>(list)));
                case "PVector", "PSequence", "TreePVector" -> ofList(TreePVector::from);
                default -> null;
            };
        }

        private static Conversion ofMap(Function<Map<?, ?>, Object> convert) {
            return new Conversion(LinkedHashMap.class, map -> convert.apply((Map<?, ?>) map));
        }

        private static Conversion ofList(Function<List<?>, Object> convert) {
            return new Conversion(ArrayList.class, list -> convert.apply((List<?>) list));
        }
    }
}
