package io.reactorraft.json.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the request of an idempotent call apart, so that a release whose class has other properties recognizes its retry. Hashes of the
 * results are stored, so they must never change.
 *
 * @param own what this release reads
 */
record RequestTrees(JsonSchema own) {

    /** A value that lies deeper counts as a whole. This bounds the paths of a recursive class. */
    static final int MAX_DEPTH = 16;

    /** Bounds the properties that are tried for omission, and the combinations of them. */
    static final int MAX_FORMS = 256;

    /**
     * Returns what the request has at each path, such as {@code .lines[].item}. No value contains a property below its path, so an added
     * property changes no other value.
     */
    Map<String, @Nullable Object> properties(@Nullable Object canonical) {
        return properties(0, canonical, 0);
    }

    private Map<String, @Nullable Object> properties(@Nullable Object number, @Nullable Object value, int depth) {
        Place place = depth < MAX_DEPTH ? Place.of(own, number, value) : Place.of(own, null, null);
        Map<String, @Nullable Object> all = new HashMap<>();
        switch (value) {
            case Map<?, ?> object
            when place.node().containsKey(JsonSchema.PROPERTIES) -> {
                Map<Object, @Nullable Object> rest = new LinkedHashMap<>(object);
                rest.keySet().removeIf(place::isUnknown);
                for (String name : place.names()) {
                    rest.remove(name);
                    properties(place.child(name), object.get(name), depth + 1)
                            .forEach((path, part) -> all.put(place.step(name) + path, part));
                }
                all.put("", rest); // the type id, and what an any-setter takes
            }
            case Map<?, ?> map
            when place.isMap() -> {
                all.put("", List.copyOf(map.keySet()));
                all.putAll(ofElements(place.child(""), map.values(), true, depth));
            }
            case List<?> elements
            when place.element() != null -> {
                all.put("", elements.size());
                all.putAll(ofElements(place.element(), elements, !place.node().containsKey(JsonSchema.SET), depth));
            }
            case null, default -> all.put("", value);
        }
        return all;
    }

    /** An added property may change the order of a set, so the values of each path are sorted on their own. */
    private Map<String, List<Object>> ofElements(
            @Nullable Object number, Iterable<?> elements, boolean isOrdered, int depth) {
        Map<String, List<Object>> all = new HashMap<>();
        int index = 0;
        for (Object element : elements) {
            int position = isOrdered ? index++ : 0;
            properties(number, element, depth + 1)
                    .forEach((path, part) -> all.computeIfAbsent("[]" + path, _ -> new ArrayList<>())
                            .add(Arrays.asList(position, part)));
        }
        if (!isOrdered) {
            all.values().forEach(parts -> parts.sort(Comparator.comparing(String::valueOf)));
        }
        return all;
    }

    /**
     * Returns the request without each combination of the properties that it need not state, beginning with the fewest.
     *
     * @param isSame whether a tree is read as this request
     */
    Stream<@Nullable Object> withoutDefaults(@Nullable Object request, Predicate<@Nullable Object> isSame) {
        List<String> defaults = new TreeMap<>(properties(request))
                .entrySet().stream()
                        .filter(each -> each.getValue() != null)
                        .map(Map.Entry::getKey)
                        .filter(path -> !path.isEmpty() && !path.endsWith("[]"))
                        .limit(MAX_FORMS)
                        .filter(path -> isSame.test(without(Set.of(path), 0, request, "")))
                        .toList();
        List<List<Integer>> combinations = new ArrayList<>(List.of(List.of()));
        for (int i = 0; i < combinations.size() && combinations.size() <= MAX_FORMS; i++) {
            List<Integer> shorter = combinations.get(i);
            for (int next = shorter.isEmpty() ? 0 : shorter.getLast() + 1; next < defaults.size(); next++) {
                combinations.add(
                        Stream.concat(shorter.stream(), Stream.of(next)).toList());
            }
        }
        return combinations.stream()
                .skip(1)
                .limit(MAX_FORMS)
                .map(chosen -> without(chosen.stream().map(defaults::get).collect(Collectors.toSet()), 0, request, ""));
    }

    private @Nullable Object without(Set<String> paths, @Nullable Object number, @Nullable Object value, String path) {
        if (paths.stream().noneMatch(each -> each.startsWith(path))) {
            return value;
        }
        Place place = Place.of(own, number, value);
        if (value instanceof List<?> elements) {
            return elements.stream()
                    .map(each -> without(paths, place.element(), each, path + "[]"))
                    .toList();
        }
        if (!(value instanceof Map<?, ?> object)) {
            return value;
        }
        Map<Object, @Nullable Object> kept = new LinkedHashMap<>();
        object.forEach((name, content) -> {
            String below = path + place.step(name);
            if (!paths.contains(below)) {
                kept.put(name, without(paths, place.child(name), content, below));
            }
        });
        return kept;
    }
}
