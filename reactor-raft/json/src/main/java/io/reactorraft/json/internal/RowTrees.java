package io.reactorraft.json.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Works on rows as maps, lists and plain values, for a release that knows only a part of their properties. The trees that it is given stay
 * unchanged.
 *
 * @param own what this release reads
 */
record RowTrees(JsonSchema own) {

    /** Returns the row without the properties that this release does not know. */
    @Nullable
    Object known(@Nullable Object row) {
        return known(0, row, false);
    }

    /** @param keepsNull whether an unknown property stays if it is null */
    private @Nullable Object known(@Nullable Object number, @Nullable Object value, boolean keepsNull) {
        Place place = placeOf(number, value);
        if (value instanceof List<?> elements) {
            return elements.stream()
                    .map(each -> known(place.element(), each, keepsNull))
                    .toList();
        }
        if (!(value instanceof Map<?, ?> object)) {
            return value;
        }
        Map<Object, @Nullable Object> known = new LinkedHashMap<>();
        object.forEach((name, content) -> {
            if (!place.isUnknown(name) || (keepsNull && content == null)) {
                known.put(name, known(place.child(name), content, keepsNull));
            }
        });
        return known;
    }

    /** Returns whether the row has an unknown property that is not null. */
    boolean hasUnknown(@Nullable Object row) {
        return hasUnknown(0, row);
    }

    private boolean hasUnknown(@Nullable Object number, @Nullable Object value) {
        return !Objects.equals(value, known(number, value, true));
    }

    /** Returns the new row with the unknown properties of the row that it replaces, or throws if one of them has no certain place. */
    @Nullable
    Object merge(@Nullable Object before, @Nullable Object after, String typeName) {
        Merge merge = new Merge();
        Object merged = merge.values(0, before, after, typeName);
        merge.dropped.forEach((node, path) -> {
            if (merge.added.contains(node)) {
                throw new IllegalStateException(
                        path + " is changed or moved, and would lose properties that a later release has added");
            }
        });
        return merged;
    }

    /**
     * A value is followed by its property or by its key in a map. An element of a list has no identity, so it is followed only while it is
     * unchanged. A value may go with its unknown properties, unless another of its class appears, which may be the same one.
     */
    private final class Merge {

        private final Map<Map<?, ?>, String> dropped = new LinkedHashMap<>();
        private final Set<Map<?, ?>> added = new HashSet<>();

        @Nullable
        Object values(@Nullable Object number, @Nullable Object before, @Nullable Object after, String path) {
            Place place = placeOf(number, before);
            boolean isReplaced = before == null || after == null || !place.equals(placeOf(number, after));
            if (!isReplaced && before instanceof List<?> was && after instanceof List<?> is) {
                return elements(place.element(), was, is, path + "[]");
            }
            if (!isReplaced && before instanceof Map<?, ?> was && after instanceof Map<?, ?> is) {
                return properties(place, was, is, path);
            }
            forEachObject(number, before, (node, object) -> drop(node, object, path));
            forEachObject(number, after, (node, object) -> added.add(own.node(node)));
            return after;
        }

        private void drop(@Nullable Object number, @Nullable Object value, String path) {
            if (hasUnknown(number, value)) {
                dropped.putIfAbsent(own.node(number), path);
            }
        }

        private Map<Object, @Nullable Object> properties(Place place, Map<?, ?> was, Map<?, ?> is, String path) {
            Map<Object, @Nullable Object> merged = new LinkedHashMap<>();
            Set<Object> names = new LinkedHashSet<>(is.keySet());
            names.addAll(was.keySet());
            for (Object name : names) {
                String step = place.isMap() ? "[]" : "." + name; // a key of a map is data
                if (!is.containsKey(name) && place.isUnknown(name)) {
                    merged.put(name, was.get(name));
                } else {
                    Object value = values(place.child(name), was.get(name), is.get(name), path + step);
                    if (is.containsKey(name)) {
                        merged.put(name, value);
                    }
                }
            }
            return merged;
        }

        private List<@Nullable Object> elements(@Nullable Object number, List<?> was, List<?> is, String path) {
            Map<@Nullable Object, List<@Nullable Object>> unmatched = new HashMap<>();
            was.forEach(each -> unmatched
                    .computeIfAbsent(known(number, each, false), first -> new ArrayList<>())
                    .add(each));
            List<@Nullable Object> merged = new ArrayList<>();
            for (Object element : is) {
                List<@Nullable Object> same = unmatched.getOrDefault(element, List.of());
                merged.add(same.isEmpty() ? values(number, null, element, path) : same.removeFirst());
            }
            Set<@Nullable Object> remaining = new HashSet<>(is);
            // Of several elements that look alike, nobody knows which was removed.
            unmatched.forEach((looks, left) -> left.forEach(each -> {
                values(number, each, null, path);
                if (remaining.contains(looks)) {
                    values(number, null, looks, path);
                }
            }));
            return merged;
        }
    }

    /** Visits the value and all that it contains, as far as they are objects of classes. */
    private void forEachObject(
            @Nullable Object number, @Nullable Object value, BiConsumer<@Nullable Object, Object> visitor) {
        Place place = placeOf(number, value);
        if (value instanceof List<?> elements) {
            elements.forEach(each -> forEachObject(place.element(), each, visitor));
        } else if (value instanceof Map<?, ?> object) {
            if (place.node().containsKey(JsonSchema.PROPERTIES)) {
                visitor.accept(number, object);
            }
            object.forEach((name, content) -> forEachObject(place.child(name), content, visitor));
        }
    }

    /** Returns a tree that is the same in every process, and without the values that a newly added property has for an old request. */
    @Nullable
    Object canonical(@Nullable Object row) {
        return canonical(0, row);
    }

    private @Nullable Object canonical(@Nullable Object number, @Nullable Object value) {
        Place place = placeOf(number, value);
        if (value instanceof List<?> elements) {
            Stream<@Nullable Object> all = elements.stream().map(each -> canonical(place.element(), each));
            return (place.node().containsKey(JsonSchema.SET) ? all.sorted(Comparator.comparing(String::valueOf)) : all)
                    .toList();
        }
        if (!(value instanceof Map<?, ?> object)) {
            return value;
        }
        Map<String, @Nullable Object> sorted = new TreeMap<>();
        object.forEach((name, content) -> {
            boolean isDefault = content == null
                    || (JsonSchema.listAt(place.node(), JsonSchema.PRIMITIVE).contains(name)
                            && !JsonSchema.hasData(content));
            if (!isDefault || !place.node().containsKey(JsonSchema.PROPERTIES)) {
                sorted.put(name.toString(), canonical(place.child(name), content));
            }
        });
        return sorted;
    }

    private Place placeOf(@Nullable Object number, @Nullable Object value) {
        return Place.of(own, number, value);
    }
}
