package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import io.reactorraft.spring.JsonTypes.Writing;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the fields of a command that never reach its JSON, by comparing the command with its decoded copy. An unwritten field that has the
 * same value in the copy is derived from other fields, and is not lost.
 *
 * <p>A field that differs may still be a cache, or be meant for the proposer alone. So the loss is certain only if its object is written as
 * {@code {}}, and the copy's field is empty. In other cases, a codec from {@link JsonCodecs#of(Class)} only logs a warning. A
 * {@linkplain JsonCodecs#strict(Class) strict} codec rejects the command in all cases.
 *
 * <p><b>Threads.</b> Any.
 */
final class HiddenFields {
    private static final Logger LOG = LoggerFactory.getLogger(HiddenFields.class);

    private final JsonTypes types;
    private final Map<Class<?>, Layout> layouts = new ConcurrentHashMap<>();
    private final Set<Field> warnedOf = ConcurrentHashMap.newKeySet();

    HiddenFields(JsonTypes types) {
        this.types = types;
    }

    /**
     * Checks whether the decoded copy has lost a field of the command. If so, throws an {@link IllegalArgumentException} if
     * {@code isStrict} is set or the loss is certain, and otherwise warns once per field.
     *
     * @param emptyObjects counts the empty objects in the JSON. A class without properties may still be written as a key, or by a
     *     serializer, so the JSON shows a loss only if it has more empty objects than the command has empty maps.
     */
    void check(@Nullable Object command, @Nullable Object copy, boolean isStrict, LongSupplier emptyObjects) {
        for (Loss loss : losses(command, copy, isStrict)) {
            if (isStrict
                    || (loss.isTotal()
                            && emptyObjects.getAsLong()
                                    > survey(command).emptyMaps().size())) {
                throw new IllegalArgumentException("cannot be read back from JSON: " + loss.text());
            }
            if (warnedOf.add(loss.field())) {
                LOG.warn("A command was encoded without a part of it: {}", loss.text());
            }
        }
    }

    private List<Loss> losses(@Nullable Object command, @Nullable Object copy, boolean isStrict) {
        List<Loss> losses = new ArrayList<>();
        try {
            Map<Suspect, List<Object>> suspects = survey(command).owners();
            if (!isStrict) {
                suspects.keySet().removeIf(each -> each.kind() != Kind.ONLY_HIDDEN && warnedOf.contains(each.field()));
            }
            if (!suspects.isEmpty()) {
                Survey read = survey(copy);
                suspects.forEach((suspect, owners) -> compare(suspect, owners, read, losses));
            }
        } catch (RuntimeException | LinkageError | StackOverflowError failure) {
            // The application's own code runs here, such as an iterator. Its failure does not mean that data is lost.
            LOG.debug("The fields of a command could not be compared with those of its decoded copy", failure);
        }
        return losses;
    }

    private static void compare(Suspect suspect, List<Object> owners, Survey read, List<Loss> losses) {
        Field field = suspect.field();
        Class<?> type = field.getDeclaringClass();
        List<Object> copies = read.owners().getOrDefault(suspect, List.of());
        String loses = type.getName() + " loses its field " + field.getName();
        if (suspect.kind() == Kind.OF_SUBCLASS) {
            if (copies.isEmpty()
                    && !isEmptyInAll(field, owners)
                    && read.classes().stream().anyMatch(each -> each != type && each.isAssignableFrom(type))) {
                String fix =
                        ", because it is read as its superclass. Give the superclass @JsonTypeInfo and @JsonSubTypes.";
                losses.add(new Loss(field, false, loses + fix));
            }
        } else if (differs(field, owners, copies) && differs(field, withCaches(owners), withCaches(copies))) {
            String fix =
                    ", which Jackson does not write. Make the class a record, or annotate the field with @JsonProperty."
                            + " If the field is no part of the data, make it transient or annotate it with @JsonIgnore.";
            boolean isTotal = suspect.kind() == Kind.ONLY_HIDDEN && isEmptyInAll(field, copies);
            losses.add(new Loss(field, isTotal, loses + fix));
        }
    }

    /** Whether a value of the field is missing from the decoded copies. Any copy may have the value, because sets have no order. */
    private static boolean differs(Field field, List<Object> owners, List<Object> copies) {
        Set<@Nullable Object> kept = Collections.newSetFromMap(new IdentityHashMap<>());
        values(field, copies).forEach(kept::add);
        // An object that the original and the copy share, such as a logger, needs no comparison.
        List<?> others =
                values(field, owners).filter(each -> !kept.contains(each)).toList();
        if (others.isEmpty()) {
            return false;
        }
        Set<Long> hashes = kept.stream().map(Contents::hash).collect(Collectors.toSet());
        return !others.stream().map(Contents::hash).allMatch(hashes::contains);
    }

    /** Calls {@code hashCode} and {@code toString}, so that fields which cache their results are set in both the original and the copy. */
    private static List<Object> withCaches(List<Object> owners) {
        for (Object owner : owners) {
            try {
                // URL.hashCode() must be avoided, because it performs a blocking DNS lookup.
                boolean hasUrl =
                        Contents.fields(owner.getClass()).stream().anyMatch(each -> each.getType() == URL.class);
                var unused = (hasUrl ? 0 : owner.hashCode()) + owner.toString();
            } catch (RuntimeException | StackOverflowError incompleteOrCyclic) {
                // Stop here: the remaining objects would fail too, and stack overflows are slow.
                LOG.trace("The hashCode or toString of a command failed", incompleteOrCyclic);
                break;
            }
        }
        return owners;
    }

    private static boolean isEmptyInAll(Field field, List<Object> owners) {
        return values(field, owners).allMatch(Contents::isEmpty);
    }

    private static Stream<@Nullable Object> values(Field field, List<Object> owners) {
        return owners.stream().map(owner -> ReflectionUtils.getField(field, owner));
    }

    /** Walks the object graph along the fields that Jackson writes, and collects the fields that might be lost. */
    private Survey survey(@Nullable Object root) {
        Survey survey = new Survey(new LinkedHashMap<>(), new HashSet<>(), new ArrayList<>());
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(8));
        Deque<Object> open = new ArrayDeque<>();
        offer(root, open);
        for (Object next = open.poll(); next != null; next = open.poll()) {
            Collection<?> elements = Contents.elements(next);
            if (elements != null) {
                if (next instanceof Map<?, ?> map && map.isEmpty()) {
                    survey.emptyMaps().add(map);
                } else if (seen.add(next)) {
                    elements.forEach(each -> offer(each, open));
                }
            } else if (!Contents.fields(next.getClass()).isEmpty() && seen.add(next)) {
                Layout layout = layouts.computeIfAbsent(next.getClass(), this::layout);
                survey.classes().add(next.getClass());
                for (Field field : layout.nested()) {
                    offer(ReflectionUtils.getField(field, next), open);
                }
                for (Suspect suspect : layout.suspects()) {
                    survey.owners()
                            .computeIfAbsent(suspect, first -> new ArrayList<>())
                            .add(next);
                }
            }
        }
        return survey;
    }

    private static void offer(@Nullable Object value, Deque<Object> open) {
        if (value != null && !(value instanceof String || value instanceof Number)) {
            open.add(value);
        }
    }

    private Layout layout(Class<?> type) {
        Layout layout = new Layout(new ArrayList<>(), new ArrayList<>());
        Writing writing;
        try {
            writing = types.writing(type);
        } catch (RuntimeException notByItself) {
            // Jackson cannot write this class by itself, so the enclosing property must have a custom serializer.
            return layout;
        }
        if (writing == null) {
            return layout;
        }
        for (Field field : Contents.fields(type)) {
            if (isAmong(field, writing.written())) {
                if (!field.getType().isPrimitive()) {
                    layout.nested().add(field);
                }
                Class<?> parent = field.getDeclaringClass().getSuperclass();
                if (parent != null && !JsonTypes.isOfPlatform(parent) && !Modifier.isAbstract(parent.getModifiers())) {
                    layout.suspects().add(new Suspect(field, Kind.OF_SUBCLASS));
                }
            } else if (!isAmong(field, writing.ignored()) && !isLeftOutOnPurpose(field, type)) {
                layout.suspects().add(new Suspect(field, writing.written().isEmpty() ? Kind.ONLY_HIDDEN : Kind.HIDDEN));
            }
        }
        return layout;
    }

    private static boolean isAmong(Field field, List<String> members) {
        String name = StoredJson.bare(field.getName());
        return members.stream()
                .map(StoredJson::bare)
                .anyMatch(List.of(name, "get" + name, "is" + name, "set" + name)::contains);
    }

    private static boolean isLeftOutOnPurpose(Field field, Class<?> owner) {
        return field.isAnnotationPresent(JacksonInject.class)
                || field.isAnnotationPresent(JsonBackReference.class)
                || field.getType().isAnnotationPresent(JsonIgnoreType.class)
                || owner.isAnnotationPresent(JsonIncludeProperties.class);
    }

    private enum Kind {
        /** Jackson does not write the field. */
        HIDDEN,
        /** Jackson writes neither this field nor any other property of the object. */
        ONLY_HIDDEN,
        /** Jackson writes the field, but it is lost if Jackson treats the object as an instance of its superclass. */
        OF_SUBCLASS
    }

    private record Suspect(Field field, Kind kind) {}

    private record Layout(List<Field> nested, List<Suspect> suspects) {}

    private record Survey(Map<Suspect, List<Object>> owners, Set<Class<?>> classes, List<Object> emptyMaps) {}

    private record Loss(Field field, boolean isTotal, String text) {}
}
