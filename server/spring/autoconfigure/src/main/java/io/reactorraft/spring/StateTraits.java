package io.reactorraft.spring;

import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Finds what a state has beyond its JSON: a comparator, a time zone, or the class of a value that is declared as {@code Object}. Only a
 * member that loads a snapshot would lose that, and would then decide otherwise than the rest. Commands need no such check, because every
 * member decodes them. The search covers records, collections and maps.
 */
final class StateTraits {
    private final Set<String> traits = new TreeSet<>();

    private StateTraits() {}

    /** Throws an {@link IllegalArgumentException} if the decoded copy differs from the state in such a trait. */
    static void requireSame(Object state, Object copy) {
        Set<String> lost = of(state);
        lost.removeAll(of(copy));
        if (!lost.isEmpty()) {
            throw new IllegalArgumentException("cannot be read back from JSON: "
                    + lost.iterator().next()
                    + ", which JSON does not keep. Use an Instant and a ZoneId for a time, a concrete type for Object,"
                    + " and natural order for a sorted collection, or restore the value in the record's constructor.");
        }
    }

    private static Set<String> of(Object state) {
        StateTraits found = new StateTraits();
        found.addElement("the state", state);
        return found.traits;
    }

    /** {@code declared} is the type of the record's component, and counts only for that component's own value. */
    private void add(String place, Class<?> declared, @Nullable Object value) {
        // A collection that is not declared as sorted keeps its order, and nobody can ask for its comparator.
        if (hasComparator(value) && !declared.isAssignableFrom(Map.class) && !declared.isAssignableFrom(Set.class)) {
            traits.add(place + " has a comparator");
        }
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, each) -> {
                addElement(place, key);
                addElement(place, each);
            });
        } else if (value instanceof Collection<?> all) {
            all.forEach(each -> addElement(place, each));
        } else if (value instanceof Optional<?> optional) {
            addElement(place, optional.orElse(null));
        } else if (value instanceof Record) {
            addComponents(value);
        } else if (value instanceof ZonedDateTime time) {
            traits.add(place + " has the zone " + time.getZone().normalized());
        } else if (value instanceof OffsetDateTime time) {
            traits.add(place + " has the offset " + time.getOffset());
        } else if (value != null && JsonTypes.isOfPlatform(value.getClass())) {
            traits.add(place + " has the class " + value.getClass().getTypeName());
        }
    }

    private void addElement(String place, @Nullable Object element) {
        add(place, element == null ? Object.class : element.getClass(), element);
    }

    private void addComponents(Object value) {
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            Field field = ReflectionUtils.findField(value.getClass(), component.getName());
            if (field != null && field.trySetAccessible()) {
                String place = value.getClass().getSimpleName() + "." + component.getName();
                add(place, component.getType(), ReflectionUtils.getField(field, value));
            }
        }
    }

    private static boolean hasComparator(@Nullable Object value) {
        return (value instanceof SortedMap<?, ?> map && map.comparator() != null)
                || (value instanceof SortedSet<?> set && set.comparator() != null)
                || (value instanceof PriorityQueue<?> queue && queue.comparator() != null);
    }
}
