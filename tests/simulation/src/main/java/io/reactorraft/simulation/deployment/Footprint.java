package io.reactorraft.simulation.deployment;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Counts the objects that some roots keep alive, without those of the simulation and what only they refer to. The fields of the JDK are
 * closed, so its containers are read through their methods.
 */
final class Footprint {
    /** An array of numbers counts as one more object for each so many elements. */
    private static final int ELEMENTS_PER_OBJECT = 16;

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final ArrayDeque<Found> waiting = new ArrayDeque<>();
    private final SortedMap<String, Integer> counts = new TreeMap<>();

    /** {@code owner} is the nearest field of the product that leads to the object. */
    private record Found(Object object, String owner) {}

    private Footprint() {}

    /** The objects by the field of the product that keeps them. */
    static SortedMap<String, Integer> of(List<Object> roots) {
        Footprint footprint = new Footprint();
        roots.forEach(root -> footprint.find(root, "root"));
        while (!footprint.waiting.isEmpty()) {
            footprint.open(footprint.waiting.remove());
        }
        return footprint.counts;
    }

    private void find(@Nullable Object object, String owner) {
        if (object != null && !isOfTheSimulation(object.getClass()) && seen.add(object)) {
            waiting.add(new Found(object, owner));
        }
    }

    private static boolean isOfTheSimulation(Class<?> type) {
        return type.getName().startsWith("io.reactorraft.simulation.")
                || type.getName().startsWith("io.reactorraft.testkit.");
    }

    private void open(Found found) {
        Object object = found.object;
        Class<?> type = object.getClass();
        boolean holdsNumbers = type.isArray() && type.getComponentType().isPrimitive();
        counts.merge(found.owner, holdsNumbers ? 1 + Array.getLength(object) / ELEMENTS_PER_OBJECT : 1, Integer::sum);
        for (; !type.getModule().isNamed() && !type.isArray(); type = type.getSuperclass()) {
            openFields(found, type);
        }
        if (type.isArray() || !Modifier.isAbstract(type.getModifiers())) {
            openContainer(object, found.owner, type);
        }
    }

    private void openFields(Found found, Class<?> type) {
        boolean isOurs =
                type.getName().startsWith("io.reactorraft.") && !type.getName().contains(".proto.") && !type.isHidden();
        for (Field field : type.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                field.setAccessible(true);
                try {
                    find(field.get(found.object), isOurs ? type.getSimpleName() + "." + field.getName() : found.owner);
                } catch (IllegalAccessException impossible) {
                    throw new LinkageError("a field that was made accessible is not", impossible);
                }
            }
        }
    }

    private void openContainer(Object object, String owner, Class<?> jdkType) {
        if (object instanceof Object[] array) {
            for (Object element : array) {
                find(element, owner);
            }
        } else if (object instanceof Collection<?> collection && Collection.class.isAssignableFrom(jdkType)) {
            counts.merge(owner, collection.size(), Integer::sum); // its nodes
            collection.forEach(element -> find(element, owner));
        } else if (object instanceof Map<?, ?> map && Map.class.isAssignableFrom(jdkType)) {
            counts.merge(owner, map.size(), Integer::sum);
            map.forEach((key, value) -> {
                find(key, owner);
                find(value, owner);
            });
        } else if (object instanceof AtomicReferenceArray<?> array) {
            for (int i = 0; i < array.length(); i++) {
                find(array.get(i), owner);
            }
        } else if (object instanceof AtomicReference<?> reference) {
            find(reference.get(), owner);
        } else if (object instanceof Optional<?> optional) {
            find(optional.orElse(null), owner);
        }
    }
}
