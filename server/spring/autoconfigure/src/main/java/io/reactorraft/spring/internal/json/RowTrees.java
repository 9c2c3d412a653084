package io.reactorraft.spring.internal.json;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Works on rows as maps, lists and plain values, for a release that knows only a part of their properties. The trees that it is given stay
 * unchanged.
 *
 * @param own what this release reads
 */
public record RowTrees(JsonSchema own) {

    /** Returns the row without the properties that this release does not know. */
    public @Nullable Object known(@Nullable Object row) {
        return known(0, row, false);
    }

    /** @param keepsEmpty whether an unknown property stays if it is null, zero, false or empty */
    private @Nullable Object known(@Nullable Object number, @Nullable Object value, boolean keepsEmpty) {
        Place place = placeOf(number, value);
        if (value instanceof List<?> elements) {
            return elements.stream()
                    .map(each -> known(place.element(), each, keepsEmpty))
                    .toList();
        }
        if (!(value instanceof Map<?, ?> object)) {
            return value;
        }
        Map<Object, @Nullable Object> known = new LinkedHashMap<>();
        object.forEach((name, content) -> {
            if (!place.isUnknown(name) || (keepsEmpty && !JsonSchema.hasData(content))) {
                known.put(name, known(place.child(name), content, keepsEmpty));
            }
        });
        return known;
    }

    /** Returns the new row with the unknown properties of the row that it replaces, or throws if one of them has no certain place. */
    public @Nullable Object merge(@Nullable Object before, @Nullable Object after, String typeName) {
        return merge(0, before, after, typeName);
    }

    private @Nullable Object merge(
            @Nullable Object number, @Nullable Object before, @Nullable Object after, String path) {
        Place place = placeOf(number, before);
        if (after != null && !place.equals(placeOf(number, after))) {
            requireNothingUnknown(number, before, path + " gets another subtype");
            return after;
        }
        if (before instanceof List<?> was && after instanceof List<?> is) {
            return mergeElements(place.element(), was, is, path);
        }
        if (!(before instanceof Map<?, ?> was && after instanceof Map<?, ?> is)) {
            return after;
        }
        Map<Object, @Nullable Object> merged = new LinkedHashMap<>(is);
        was.forEach((name, content) -> {
            if (is.containsKey(name)) {
                String step = place.node.containsKey(JsonSchema.VALUES) ? "[]" : "." + name; // a key of a map is data
                merged.put(name, merge(place.child(name), content, is.get(name), path + step));
            } else if (place.isUnknown(name)) {
                merged.put(name, content);
            }
        });
        return merged;
    }

    /** Elements have no identity. An unchanged one is recognized, but a changed one cannot be told from one that was replaced. */
    private List<@Nullable Object> mergeElements(@Nullable Object number, List<?> was, List<?> is, String path) {
        Map<@Nullable Object, List<@Nullable Object>> unmatched = new HashMap<>();
        was.forEach(each -> unmatched
                .computeIfAbsent(known(number, each, false), first -> new ArrayList<>())
                .add(each));
        boolean hasNew = false;
        List<@Nullable Object> merged = new ArrayList<>();
        for (Object element : is) {
            List<@Nullable Object> same = unmatched.getOrDefault(element, List.of());
            hasNew |= same.isEmpty();
            merged.add(same.isEmpty() ? element : same.removeFirst());
        }
        for (var left : unmatched.entrySet()) {
            // Of several elements that look alike, nobody knows which was removed.
            if (hasNew || (!left.getValue().isEmpty() && is.contains(left.getKey()))) {
                left.getValue()
                        .forEach(each -> requireNothingUnknown(number, each, "an element of " + path + " is changed"));
            }
        }
        return merged;
    }

    private void requireNothingUnknown(@Nullable Object number, @Nullable Object value, String what) {
        if (!Objects.equals(value, known(number, value, true))) {
            throw new IllegalStateException(what + ", and would lose properties that a later release has added");
        }
    }

    /** Returns a tree that is the same in every process, and after a property was added. If the class has a set, no order counts. */
    public @Nullable Object canonical(@Nullable Object value) {
        if (value instanceof List<?> elements) {
            Stream<@Nullable Object> all = elements.stream().map(this::canonical);
            return (own.hasSets() ? all.sorted(Comparator.comparing(String::valueOf)) : all).toList();
        }
        if (!(value instanceof Map<?, ?> object)) {
            return value;
        }
        Map<String, @Nullable Object> sorted = new TreeMap<>();
        object.forEach((name, content) -> sorted.put(name.toString(), canonical(content)));
        sorted.values().removeIf(content -> !JsonSchema.hasData(content));
        return sorted;
    }

    private Place placeOf(@Nullable Object number, @Nullable Object value) {
        Map<?, ?> node = own.node(number);
        return node.get(JsonSchema.TYPE_ID) instanceof String typeId
                        && !typeId.isEmpty()
                        && value instanceof Map<?, ?> object
                ? new Place(
                        own.node(JsonSchema.mapAt(node, JsonSchema.SUBTYPES).get(String.valueOf(object.get(typeId)))),
                        typeId,
                        String.valueOf(object.get(typeId)))
                : new Place(node, "", "");
    }

    /** The node that describes a value, and the property and name of its subtype. Below an empty node, nothing counts as unknown. */
    private record Place(Map<?, ?> node, String typeId, String subtype) {

        boolean isUnknown(Object name) {
            return node.get(JsonSchema.PROPERTIES) instanceof Map<?, ?> properties
                    && (!properties.containsKey(name)
                            || JsonSchema.listAt(node, JsonSchema.FORMER).contains(name))
                    && !name.equals(typeId)
                    && !node.containsKey(JsonSchema.KEEPS_OTHERS);
        }

        @Nullable
        Object child(Object name) {
            return node.containsKey(JsonSchema.VALUES)
                    ? node.get(JsonSchema.VALUES)
                    : JsonSchema.mapAt(node, JsonSchema.PROPERTIES).get(name);
        }

        @Nullable
        Object element() {
            return node.get(node.containsKey(JsonSchema.SET) ? JsonSchema.SET : JsonSchema.LIST);
        }
    }
}
