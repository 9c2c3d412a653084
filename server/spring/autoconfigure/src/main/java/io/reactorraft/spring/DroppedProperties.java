package io.reactorraft.spring;

import io.reactorraft.spring.internal.json.JsonBinding;
import io.reactorraft.spring.internal.json.StoredJson;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the JSON values of a command that this release of the application would drop when decoding it. The search needs no hook in Jackson,
 * so it works with every mapper, annotation and custom deserializer.
 *
 * <p>The command is decoded and encoded again, and values that survive this round trip are not dropped. A missing value may still have been
 * read, for example under an alias. A <em>probe</em> decides: it replaces the value with nonsense and decodes the command again. If the
 * result is unchanged, the value was dropped.
 */
final class DroppedProperties<T> {
    /** The search ends when it has found this many dropped properties. */
    static final int MAX_NAMES = 20;

    /** The maximum number of trial decodings of one command. A value that is still undecided after these counts as dropped. */
    static final int MAX_PROBES = 200;

    /** The maximum number of comparisons, per command, for matching values in the original JSON with values in the re-encoded JSON. */
    private static final int MAX_COMPARISONS = 1_000_000;

    /** A JSON object with more properties is treated as a map, whose entries share the results of trial decodings. */
    private static final int MAX_PROPERTIES = 32;

    /**
     * Once this many different values of a property were decoded without loss, it counts as free text or a number and is not tested again.
     */
    private static final int ENOUGH_VALUES = 16;

    private static final String NO_NAME = "?no such name?";

    /** A nonsense value that every deserializer rejects, except one that accepts arbitrary JSON. */
    private static final Object NO_TYPE = List.of(List.of(NO_NAME), Map.of(NO_NAME, true), true);

    private final JsonBinding<T> binding;
    private final Function<byte[], T> reader;
    private final Set<String> typeIdProperties;
    private final ValueLayouts layouts;
    private final byte[] command;
    private final long contents;
    private final Map<String, Effect> effects = new HashMap<>();
    private final Map<String, Set<Object>> keptValues = new HashMap<>();
    private int probes;
    private int comparisons;

    private DroppedProperties(
            JsonBinding<T> binding,
            Function<byte[], T> reader,
            Set<String> typeIds,
            ValueLayouts layouts,
            byte[] command) {
        this.layouts = layouts;
        this.binding = binding;
        this.reader = reader;
        this.typeIdProperties = typeIds;
        this.command = command;
        this.contents = ValueHash.of(reader.apply(command), layouts);
    }

    /**
     * Returns the paths of the properties that decoding drops, such as {@code lines[].gift}. Fails as the reader does if the command cannot
     * be read at all.
     */
    static <T> List<String> of(
            byte[] json,
            JsonBinding<T> binding,
            Function<byte[], T> reader,
            Set<String> typeIdProperties,
            ValueLayouts layouts) {
        T value = reader.apply(json);
        Object again;
        try {
            byte[] written = binding.write(value);
            if (Arrays.equals(json, written)) {
                return List.of();
            }
            again = binding.readTree(written);
        } catch (IllegalArgumentException unwritable) {
            // For example, a map key was decoded as null. Without re-encoded JSON, only trial decodings can decide.
            again = null;
        }
        Object tree = binding.readTree(json);
        return new DroppedProperties<>(binding, reader, typeIdProperties, layouts, binding.writeTree(tree))
                .dropped(new Place("", "", root -> root), tree, again).stream()
                        .map(path -> path.isEmpty() ? "(the whole command)" : path)
                        .limit(MAX_NAMES)
                        .toList();
    }

    private Set<String> dropped(Place place, @Nullable Object written, @Nullable Object again) {
        if (written instanceof Map<?, ?> object) {
            return inObject(place, object, again instanceof Map<?, ?> other ? other : Map.of());
        }
        if (written instanceof List<?> list) {
            List<?> back = again instanceof List<?> other ? other : List.of();
            Set<String> names = inList(place, list, back);
            // Detects a list that became shorter, because a set dropped duplicates or an array was truncated.
            boolean isCut = names.isEmpty()
                    && !back.isEmpty()
                    && list.stream().filter(Objects::nonNull).count() > back.size()
                    && effect("size " + place.site(), () -> place.with(back)) == Effect.NONE;
            return isCut ? Set.of(place.path()) : names;
        }
        if (written == null || written instanceof Boolean || StoredJson.isAlike(written, again)) {
            return Set.of();
        }
        // Replace the value with nonsense. If the command decodes alike, the value was read as null or a default.
        Supplier<Object> probe = () -> place.with(written instanceof Number number ? other(number, again) : NO_NAME);
        Set<Object> kept = keptValues.computeIfAbsent(place.site(), first -> new HashSet<>());
        if (kept.size() >= ENOUGH_VALUES) {
            return Set.of();
        }
        if (effect("name " + place.site() + " " + written, probe) == Effect.NONE) {
            return Set.of(place.path());
        }
        kept.add(written);
        return Set.of();
    }

    /**
     * Chooses the replacement for a number in a trial decoding. If the re-encoded number is close to the original, it is used, because an
     * unchanged result then shows that decoding rounds the original.
     */
    private static Number other(Number written, @Nullable Object again) {
        return again instanceof Number back
                        && (Math.abs(written.doubleValue() - back.doubleValue()) < 1
                                || written.floatValue() == back.floatValue())
                ? back
                : Integer.MAX_VALUE;
    }

    private Set<String> inList(Place place, List<?> written, List<?> again) {
        Set<String> names = new LinkedHashSet<>();
        Set<?> unchanged = new HashSet<>(again);
        Set<Object> shared = propertyNames(written);
        shared.retainAll(propertyNames(again));
        Map<Integer, List<Object>> lookalikes = new HashMap<>();
        again.forEach(each -> lookalikes
                .computeIfAbsent(sketch(each, shared), first -> new ArrayList<>())
                .add(each));
        for (int index = 0; index < written.size() && names.size() < MAX_NAMES; index++) {
            int at = index;
            Object element = written.get(index);
            if (unchanged.contains(element)) {
                continue;
            }
            Place below = new Place(place.path() + "[]", place.site() + "[]", other -> {
                List<Object> changed = new ArrayList<>(written);
                changed.set(at, other);
                return place.with(changed);
            });
            List<?> candidates = lookalikes.get(sketch(element, shared));
            Object likely = candidates != null && candidates.size() == 1
                    ? candidates.get(0)
                    : at < again.size() ? again.get(at) : null;
            names.addAll(
                    dropped(below, element, counterpart(element, likely, candidates == null ? again : candidates)));
        }
        return names;
    }

    private static Set<Object> propertyNames(List<?> elements) {
        Set<Object> names = new HashSet<>();
        for (Object element : elements) {
            if (element instanceof Map<?, ?> object) {
                names.addAll(object.keySet());
            }
        }
        return names;
    }

    /** Hashes an element's strings and numbers under the shared property names, to find the element again in a reordered set. */
    private static int sketch(@Nullable Object element, Set<Object> shared) {
        return element instanceof Map<?, ?> object
                ? object.entrySet().stream()
                        .filter(each -> shared.contains(each.getKey())
                                && (each.getValue() instanceof String || each.getValue() instanceof Number))
                        .mapToInt(Object::hashCode)
                        .sum()
                : Objects.hashCode(element);
    }

    private Set<String> inObject(Place place, Map<?, ?> written, Map<?, ?> again) {
        Map<String, Object> renamed = new LinkedHashMap<>();
        again.forEach((name, value) -> {
            if (value != null && !written.containsKey(name)) {
                renamed.put(StoredJson.bare(name.toString()), value);
            }
        });
        String kind = written.keySet().hashCode() + " " + again.keySet().hashCode() + " "
                + typeIdProperties.stream().map(written::get).toList();
        Set<String> names = new LinkedHashSet<>();
        for (Map.Entry<?, ?> property : written.entrySet()) {
            String name = property.getKey().toString();
            Object value = property.getValue();
            if (value == null || names.size() >= MAX_NAMES) {
                continue;
            }
            Place below = new Place(
                    StoredJson.below(place.path(), name),
                    place.site() + kind + name,
                    other -> place.with(replaced(written, name, name, other)));
            if (again.containsKey(name)) {
                Place entry = written.size() > MAX_PROPERTIES
                        ? new Place(below.path(), place.site() + "*", below.command())
                        : below;
                Set<String> within = dropped(entry, value, again.get(name));
                // A property that this release writes but never reads is derived from others, so it is not lost.
                if (!within.isEmpty() && (typeIdProperties.contains(name) || !isIgnored(below))) {
                    names.addAll(within);
                }
                continue;
            }
            Object other = renamed.get(StoredJson.bare(name));
            if (StoredJson.isAlike(value, other)) {
                continue;
            }
            Effect effect = effectOfNoType(below);
            if (effect == Effect.NONE || (effect == Effect.FAILS && isDefaultKey(place, below, written, name))) {
                names.add(below.path());
            } else if (effect == Effect.FAILS) {
                names.addAll(dropped(below, value, counterpart(value, other, renamed.values())));
            }
        }
        return names;
    }

    private boolean isIgnored(Place place) {
        return probes < MAX_PROBES && effectOfNoType(place) == Effect.NONE;
    }

    private Effect effectOfNoType(Place place) {
        return effect("type " + place.site(), () -> place.with(NO_TYPE));
    }

    /** Whether decoding keeps a map entry but loses its key, because an unknown enum constant or type id becomes null or a default. */
    private boolean isDefaultKey(Place place, Place below, Map<?, ?> written, String name) {
        Map<Object, Object> without = new LinkedHashMap<>(written);
        Object value = without.remove(name);
        return effect("key " + below.site(), () -> place.with(replaced(written, name, NO_NAME, value))) == Effect.NONE
                && effect("entry " + below.site(), () -> place.with(without)) != Effect.NONE;
    }

    private static Object replaced(Map<?, ?> object, String name, String newName, @Nullable Object newValue) {
        Map<Object, @Nullable Object> changed = new LinkedHashMap<>();
        object.forEach(
                (key, value) -> changed.put(key.equals(name) ? newName : key, key.equals(name) ? newValue : value));
        return changed;
    }

    /** Finds the value's counterpart in the re-encoded JSON, where a set may have another order and an aliased property another name. */
    private @Nullable Object counterpart(@Nullable Object value, @Nullable Object likely, Iterable<?> others) {
        if (value == null || fits(value, likely)) {
            return likely;
        }
        for (Object other : others) {
            if (comparisons == MAX_COMPARISONS) {
                break;
            }
            comparisons++;
            if (fits(value, other)) {
                return other;
            }
        }
        return likely;
    }

    private static boolean fits(Object value, @Nullable Object other) {
        if (value instanceof Map<?, ?> object && other instanceof Map<?, ?> candidate) {
            return object.entrySet().stream()
                    .filter(each -> each.getValue() != null && candidate.containsKey(each.getKey()))
                    .allMatch(each -> fits(each.getValue(), candidate.get(each.getKey())));
        }
        return value instanceof List<?> ? other instanceof List<?> : Objects.equals(value, other);
    }

    /**
     * Returns how a change to the JSON affects the decoded command. The result is cached under {@code site}. Similar elements of a list
     * share that key, so a long list needs no more trial decodings than a short one.
     */
    private Effect effect(String site, Supplier<Object> changedCommand) {
        return effects.computeIfAbsent(
                site, first -> probes++ < MAX_PROBES ? probe(changedCommand.get()) : Effect.NONE);
    }

    private Effect probe(Object changedCommand) {
        try {
            long changed = ValueHash.of(reader.apply(binding.writeTree(changedCommand)), layouts);
            // If the same JSON decodes differently each time, as when a class reads the clock, a change proves nothing.
            boolean isChanged = changed != contents && ValueHash.of(reader.apply(command), layouts) == contents;
            return isChanged ? Effect.CHANGES : Effect.NONE;
        } catch (RuntimeException refused) {
            return Effect.FAILS;
        }
    }

    private enum Effect {
        NONE,
        CHANGES,
        FAILS
    }

    /** A location in the command's JSON, with a function that returns the command with another value at that location. */
    private record Place(String path, String site, Function<Object, Object> command) {
        Object with(Object replacement) {
            return command.apply(replacement);
        }
    }
}
