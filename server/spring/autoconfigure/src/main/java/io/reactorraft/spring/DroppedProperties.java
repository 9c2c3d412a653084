package io.reactorraft.spring;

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
 * Finds the parts of one command that this release would drop. It needs no hook in Jackson, so it holds for every mapper, annotation and
 * custom deserializer.
 *
 * <p>The command is read and written again, and whatever comes back is kept. What does not come back may still have been read, for instance
 * under an alias. A probe decides: the part is replaced by nonsense, and was dropped if the command is then read alike.
 */
final class DroppedProperties<T> {
    /** The search ends when it has found this many. */
    static final int MAX_NAMES = 20;

    /** Each probe reads the whole command. A part that is still in doubt after these counts as dropped. */
    static final int MAX_PROBES = 200;

    /** How often in one command a part is compared with a candidate, in the search for its counterpart. */
    private static final int MAX_COMPARISONS = 1_000_000;

    /** An object with more properties is taken for a map, whose entries share their probes. */
    private static final int MAX_PROPERTIES = 32;

    /** A site at which this many different values were kept holds free text or numbers, and is probed no more. */
    private static final int ENOUGH_VALUES = 16;

    private static final String NO_NAME = "?no such name?";

    /** No deserializer takes this, unless it takes anything. */
    private static final Object NO_TYPE = List.of(List.of(NO_NAME), Map.of(NO_NAME, true), true);

    private final JsonBinding<T> binding;
    private final Function<byte[], T> reader;
    private final Set<String> typeIdProperties;
    private final byte[] command;
    private final long contents;
    private final Map<String, Effect> effects = new HashMap<>();
    private final Map<String, Set<Object>> keptValues = new HashMap<>();
    private int probes;
    private int comparisons;

    private DroppedProperties(JsonBinding<T> binding, Function<byte[], T> reader, Set<String> typeIds, byte[] command) {
        this.binding = binding;
        this.reader = reader;
        this.typeIdProperties = typeIds;
        this.command = command;
        this.contents = Contents.hash(reader.apply(command));
    }

    /** Returns paths such as {@code lines[].gift}. Fails as the reader does if the command cannot be read at all. */
    static <T> List<String> of(
            byte[] json, JsonBinding<T> binding, Function<byte[], T> reader, Set<String> typeIdProperties) {
        T value = reader.apply(json);
        Object again;
        try {
            byte[] written = binding.write(value);
            if (Arrays.equals(json, written)) {
                return List.of();
            }
            again = binding.readTree(written);
        } catch (IllegalArgumentException unwritable) {
            // For instance, a key was read as null. The probes decide alone.
            again = null;
        }
        Object tree = binding.readTree(json);
        return new DroppedProperties<>(binding, reader, typeIdProperties, binding.writeTree(tree))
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
            // A set has dropped duplicates, or an array its end.
            boolean isCut = names.isEmpty()
                    && !back.isEmpty()
                    && list.stream().filter(Objects::nonNull).count() > back.size()
                    && effect("size " + place.site(), () -> place.with(back)) == Effect.NONE;
            return isCut ? Set.of(place.path()) : names;
        }
        if (written == null || written instanceof Boolean || StoredJson.isAlike(written, again)) {
            return Set.of();
        }
        // An enum constant or a type id that is read like nonsense has become null or a default.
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

    /** A number that is read like the one that came back has been rounded. */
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

    /** A hash of the plain values that both releases write, by which an element of a reordered set is found again. */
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
                // This release writes the property, so it is a derived one if it is not read.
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

    /** Whether the entry counts, but its key does not: the key is an enum constant or a type id that has become null or a default. */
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

    /** What was written for this value the second time. A set may have changed its order, and an alias its name. */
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

    /** The elements of a list share a site if they look alike, so a long list needs no more probes than a short one. */
    private Effect effect(String site, Supplier<Object> changedCommand) {
        return effects.computeIfAbsent(
                site, first -> probes++ < MAX_PROBES ? probe(changedCommand.get()) : Effect.NONE);
    }

    private Effect probe(Object changedCommand) {
        try {
            long changed = Contents.hash(reader.apply(binding.writeTree(changedCommand)));
            // A class that reads the clock is never read alike, and then a change proves nothing.
            boolean isChanged = changed != contents && Contents.hash(reader.apply(command)) == contents;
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

    /** A part of the command, and the way to make a command with something else in its place. */
    private record Place(String path, String site, Function<Object, Object> command) {
        Object with(Object replacement) {
            return command.apply(replacement);
        }
    }
}
