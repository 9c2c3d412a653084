package io.reactorraft.json.internal;

import io.reactorraft.json.internal.types.Reflection;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Finds the first difference between a Java value and its decoded copy. An instance makes one comparison. */
final class ValueComparison {
    /** What must be the same besides the values. */
    enum Rule {
        /**
         * Every member works with the decoded copy of a command, so the order of a set, the class of a container and the scale of a decimal
         * may change.
         */
        MESSAGE,
        /** Only some members load a snapshot, so its containers must behave like those of the others. */
        STATE
    }

    /** The path has no keys of maps, and the text no values, because both are shown in alarms and to callers. */
    record Difference(String path, String text) {
        Difference below(String step) {
            return new Difference(step + path, text);
        }
    }

    private static final String NOT_WRITTEN =
            "comes back as another value. Remove its @JsonIgnore, or make it a record component, or annotate it with"
                    + " @JsonProperty. If it is no part of the data, make it transient or annotate it with @NotStored";

    private final ValueLayouts layouts;
    private final Rule rule;

    /** The copy that each object is being compared with. A cycle passes through an object that is no record. */
    private @Nullable IdentityHashMap<Object, Object> open;

    ValueComparison(ValueLayouts layouts, Rule rule) {
        this.layouts = layouts;
        this.rule = rule;
    }

    @SuppressWarnings("ReferenceEquality")
    @Nullable
    Difference between(@Nullable Object value, @Nullable Object copy) {
        if (value == copy) {
            return null;
        }
        if (value == null && copy != null && isAbsent(copy)) {
            return rule == Rule.STATE
                    ? differs("is null, and comes back as an empty "
                            + copy.getClass().getSimpleName() + ". Store that instead of null")
                    : null;
        }
        if (value == null || copy == null || value instanceof String) {
            return Objects.equals(value, copy) ? null : differs(NOT_WRITTEN);
        }
        ValueLayouts.Layout layout = layouts.of(value.getClass());
        boolean isSameClass = value.getClass() == copy.getClass();
        return switch (layout.kind()) {
            case VALUE -> ofValues(value, copy);
            case TEXT -> ofTexts(value, copy);
            case OPAQUE ->
                differs(
                        "is a " + value.getClass().getName()
                                + ", whose state Jackson cannot see. Store plain values instead, or annotate it with @NotStored");
            case OBJECT -> isSameClass ? ofObjects(value, copy, layout.fields()) : otherClass(value, copy);
            case SEQUENCE, SET, MAP -> {
                Difference inElements = ofContainers(value, layout.kind(), copy);
                if (inElements != null || layout.fields().isEmpty()) {
                    yield inElements;
                }
                yield isSameClass ? ofFields(value, copy, layout.fields()) : otherClass(value, copy);
            }
        };
    }

    private boolean isAbsent(Object copy) {
        return (copy instanceof Optional<?> || ValueLayouts.isTree(copy.getClass()))
                && "null".equals(layouts.text(copy));
    }

    private @Nullable Difference ofValues(Object value, Object copy) {
        if (value.getClass() != copy.getClass()) {
            return otherClass(value, copy);
        }
        if (Objects.deepEquals(value, copy)
                || (rule == Rule.MESSAGE && value instanceof BigDecimal one && one.compareTo((BigDecimal) copy) == 0)) {
            return null;
        }
        return value instanceof Temporal || value instanceof Date
                ? differs("comes back as another time, or in another zone. Use a format that keeps all of it")
                : differs(NOT_WRITTEN);
    }

    private @Nullable Difference ofTexts(Object value, Object copy) {
        String text = layouts.text(value);
        boolean isTree = ValueLayouts.isTree(value.getClass());
        if (!isTree && value.getClass() != copy.getClass()) {
            return otherClass(value, copy);
        }
        if (text != null && text.equals(layouts.text(copy))) {
            return null;
        }
        if (value instanceof JsonNode tree && copy instanceof JsonNode other) {
            return rule == Rule.MESSAGE && ExactNodes.areEqual(tree, other)
                    ? null
                    : differs(
                            "is a JsonNode whose numbers do not all come back. Store them as text, or declare them in a record");
        }
        return differs(NOT_WRITTEN);
    }

    @SuppressWarnings("ReferenceEquality")
    private @Nullable Difference ofObjects(Object value, Object copy, List<Field> fields) {
        if (value instanceof Record) {
            return ofFields(value, copy, fields);
        }
        if (open == null) {
            open = new IdentityHashMap<>(4);
        }
        IdentityHashMap<Object, Object> compared = open;
        if (compared.put(value, copy) == copy) {
            return null;
        }
        Difference found = ofFields(value, copy, fields);
        compared.remove(value);
        return found;
    }

    private @Nullable Difference ofFields(Object value, Object copy, List<Field> fields) {
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            Difference found = between(Reflection.valueOf(field, value), Reflection.valueOf(field, copy));
            if (found != null) {
                return found.below("." + field.getName());
            }
        }
        return null;
    }

    private @Nullable Difference ofContainers(Object value, ValueLayouts.Kind kind, Object copy) {
        ValueLayouts.Kind copyKind = layouts.of(copy.getClass()).kind();
        boolean isSetAsList = kind == ValueLayouts.Kind.SET && copy instanceof List<?> && rule != Rule.STATE;
        if (kind != copyKind && !isSetAsList) {
            return otherClass(value, copy);
        }
        if (rule == Rule.STATE
                && (value instanceof EnumSet<?> || value instanceof EnumMap<?, ?>)
                && !(copy instanceof EnumSet<?> || copy instanceof EnumMap<?, ?>)) {
            return otherClass(value, copy);
        }
        // A persistent container passes its kind of order on to all later states.
        if (rule == Rule.STATE && isOrdered(value) && Containers.isPersistent(value.getClass()) && !isOrdered(copy)) {
            return otherClass(value, copy);
        }
        if (!isSameOrdering(comparator(value), comparator(copy))) {
            return differs("loses its comparator. Use the natural order, or sort it again in the constructor");
        }
        boolean keepsOrder = copyKind == ValueLayouts.Kind.SEQUENCE || (rule == Rule.STATE && isOrdered(value));
        return value instanceof Map<?, ?> map
                ? ofElements(map.entrySet(), ((Map<?, ?>) copy).entrySet(), true, keepsOrder)
                : ofElements(ValueLayouts.elements(value), ValueLayouts.elements(copy), false, keepsOrder);
    }

    /** A copy mostly has the order of its value, so only the elements that are out of step need a search. */
    private @Nullable Difference ofElements(
            Collection<?> all, Collection<?> copies, boolean isMap, boolean keepsOrder) {
        if (all.size() != copies.size()) {
            return differs(copies.isEmpty() ? NOT_WRITTEN : "comes back with another number of elements");
        }
        List<Element> unmatched = new ArrayList<>(0);
        List<Element> unmatchedCopies = new ArrayList<>(0);
        Iterator<?> others = copies.iterator();
        int index = 0;
        for (Object each : all) {
            Element element = Element.of(each, isMap);
            Element copy = Element.of(others.next(), isMap);
            Difference inKey = between(element.key(), copy.key());
            Difference inValue = inKey == null ? between(element.value(), copy.value()) : null;
            if (inValue != null) {
                return inValue.below("[]");
            }
            if (inKey != null && keepsOrder && !(isMap || all instanceof Set<?>)) {
                return inKey.below("[" + index + "]");
            }
            if (inKey != null) {
                unmatched.add(element);
                unmatchedCopies.add(copy);
            }
            index++;
        }
        if (unmatched.isEmpty()) {
            return null;
        }
        Difference found = inAnyOrder(unmatched, unmatchedCopies, isMap);
        return found == null && keepsOrder
                ? differs("comes back in another order. Declare it as Set or Map, or as its own class")
                : found;
    }

    private @Nullable Difference inAnyOrder(List<Element> elements, List<Element> copies, boolean isMap) {
        Map<Long, List<Element>> byHash = new HashMap<>();
        for (Element copy : copies) {
            byHash.computeIfAbsent(ValueHash.of(copy.key(), layouts), first -> new ArrayList<>(1))
                    .add(copy);
        }
        for (int i = 0; i < elements.size(); i++) {
            Element element = elements.get(i);
            Element copy = take(element, byHash.getOrDefault(ValueHash.of(element.key(), layouts), List.of()));
            Difference found =
                    copy == null ? between(element.key(), copies.get(i).key()) : between(element.value(), copy.value());
            if (found != null) {
                return found.below(copy == null && isMap ? "[key]" : "[]");
            }
        }
        return null;
    }

    private @Nullable Element take(Element element, List<Element> candidates) {
        for (int i = candidates.size() - 1; i >= 0; i--) {
            if (between(element.key(), candidates.get(i).key()) == null) {
                return candidates.remove(i);
            }
        }
        return null;
    }

    /** An entry of a map, or an element of a collection, which is a key without a value. Some maps reuse their own entries. */
    private record Element(@Nullable Object key, @Nullable Object value) {
        static Element of(@Nullable Object each, boolean isMap) {
            return isMap && each instanceof Map.Entry<?, ?> entry
                    ? new Element(entry.getKey(), entry.getValue())
                    : new Element(each, null);
        }
    }

    private static boolean isOrdered(Object container) {
        return container instanceof LinkedHashSet<?>
                || container instanceof LinkedHashMap<?, ?>
                || container instanceof SortedSet<?>
                || container instanceof SortedMap<?, ?>
                || container.getClass().getName().startsWith("org.pcollections.Ordered");
    }

    private static @Nullable Comparator<?> comparator(Object container) {
        Comparator<?> given = switch (container) {
            case SortedMap<?, ?> map -> map.comparator();
            case SortedSet<?> set -> set.comparator();
            case PriorityQueue<?> queue -> queue.comparator();
            default -> null;
        };
        boolean isNatural = given != null && given.getClass().getSimpleName().startsWith("NaturalOrder");
        return isNatural ? null : given;
    }

    /** A constructor makes a new lambda each time, and no lambda equals another. */
    private static boolean isSameOrdering(@Nullable Comparator<?> one, @Nullable Comparator<?> other) {
        return one == null || (other != null && one.getClass() == other.getClass());
    }

    private static Difference otherClass(Object value, Object copy) {
        return differs("is a " + value.getClass().getTypeName() + ", and comes back as a "
                + copy.getClass().getTypeName()
                + ". Declare it as its own class, or give the declared class @JsonTypeInfo and @JsonSubTypes");
    }

    private static Difference differs(String text) {
        return new Difference("", text);
    }
}
