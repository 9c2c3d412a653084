package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Finds traits of a state that JSON does not preserve: a comparator, a time zone, or the class of a value that is declared as
 * {@code Object}. Only a member that loads a snapshot loses these traits, and could then apply commands differently from the other members.
 * Commands need no such check, because every member decodes them. The search covers records, collections and maps.
 */
final class StateTraits {
    /** Counts each comparator, time zone and value class. Counts are compared because the order in sets and maps may change. */
    private final Map<String, Integer> counts = new TreeMap<>();

    private StateTraits(Object state) {
        add("the state", state);
    }

    /** Throws an {@link IllegalArgumentException} if the decoded copy has lost a comparator, a time zone or a value's class. */
    static void requireSame(Object state, Object copy) {
        Map<String, Integer> kept = new StateTraits(copy).counts;
        new StateTraits(state).counts.forEach((trait, count) -> {
            if (kept.getOrDefault(trait, 0) < count) {
                throw new IllegalArgumentException(
                        "cannot be read back from JSON: " + trait
                                + ", which JSON does not keep. Use an Instant and a ZoneId for a time, a concrete type for Object,"
                                + " and natural order for a sorted collection, or restore the value in the record's constructor.");
            }
        });
    }

    private void add(String place, @Nullable Object value) {
        if (hasComparator(value)) {
            count(place + " has a comparator");
        }
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, each) -> {
                add(place, key);
                add(place, each);
            });
        } else if (value instanceof Collection<?> all) {
            all.forEach(each -> add(place, each));
        } else if (value instanceof Optional<?> optional) {
            add(place, optional.orElse(null));
        } else if (value instanceof Record) {
            addComponents(value);
        } else if (value instanceof ZonedDateTime time) {
            count(place + " has the zone " + time.getZone().normalized());
        } else if (value instanceof OffsetDateTime time) {
            count(place + " has the offset " + time.getOffset());
        } else if (value != null && JsonTypes.isOfPlatform(value.getClass())) {
            count(place + " has the class " + value.getClass().getTypeName());
        }
    }

    private void count(String trait) {
        counts.merge(trait, 1, Integer::sum);
    }

    private void addComponents(Object value) {
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            Field field = ReflectionUtils.findField(value.getClass(), component.getName());
            if (field != null
                    && !component.getAccessor().isAnnotationPresent(JsonIgnore.class)
                    && field.trySetAccessible()) {
                add(
                        value.getClass().getSimpleName() + "." + component.getName(),
                        ReflectionUtils.getField(field, value));
            }
        }
    }

    private static boolean hasComparator(@Nullable Object value) {
        return (value instanceof SortedMap<?, ?> map && map.comparator() != null)
                || (value instanceof SortedSet<?> set && set.comparator() != null)
                || (value instanceof PriorityQueue<?> queue && queue.comparator() != null);
    }
}
