package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.JsonTypes.Part;
import io.reactorraft.json.internal.types.JsonTypes.Reading;
import io.reactorraft.json.internal.types.Reflection;
import java.io.Serializable;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.Temporal;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.annotation.JsonDeserialize;

/** Finds a declared type whose values cannot come back from JSON, so that the start fails instead of a later command or snapshot. */
final class TypeCheck {
    /** What the values of the type are. */
    enum Role {
        MESSAGE,
        /** A state has stricter rules, because nobody can be refused any more when a value turns out to be unfit. */
        STATE,
        /** Any value of the tables, which know only its class. */
        ROW
    }

    static final Set<Class<?>> UNTYPED = Set.of(Object.class, Serializable.class, Number.class);
    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.";
    private static final ZonedDateTime SAMPLE = ZonedDateTime.parse("2001-02-03T04:05:06Z");

    private final JsonTypes types;
    private final boolean isState;
    private final boolean isRow;
    private final Set<Type> met = new HashSet<>();

    /** Creates a check for one type. */
    TypeCheck(JsonTypes types, Role role) {
        this.types = types;
        this.isState = role == Role.STATE;
        this.isRow = role == Role.ROW;
    }

    /** Throws an {@link IllegalArgumentException} with the path and a cure. */
    void requireReadable(Type root) {
        Class<?> raw = types.classOf(root);
        check(root, raw.getSimpleName());
        checkErased(raw, raw.getSimpleName());
    }

    private void checkErased(Class<?> type, String path) {
        Type marked = isRow ? ErasedTypes.marked(type, types) : null;
        if (marked != null) {
            check(marked, path);
        }
    }

    private static void requireUnerased(Class<?> type, String path) {
        if (type == ErasedTypes.Unknown.class) {
            throw refusal(
                    path,
                    "has the type of a type parameter, which is erased, so a record would come back as a map. "
                            + ErasedTypes.CURE
                            + ". If the property holds only what JSON gives back, confirm that with @JsonDeserialize on it");
        }
    }

    private void check(Type type, String path) {
        if (met.size() >= JsonShape.MAX_TYPES || !met.add(type)) {
            return;
        }
        Class<?> raw = types.classOf(type);
        requirePorted(raw, path);
        requireUnerased(raw, path);
        Type content = types.contentOf(type);
        if (content != null && types.annotation(type, JsonDeserialize.class) == null) {
            Type key = types.keyOf(type);
            if (key != null) {
                checkKey(key, path);
            }
            requireReader(type, path, () -> check(content, path + "[]"));
            check(content, path + "[]");
        } else if (UNTYPED.contains(raw)) {
            boolean isOfProperty = path.contains("."); // otherwise there is no place for the annotation
            if (isState && isOfProperty && !types.hasTypeId(type)) {
                throw refusal(
                        path,
                        "is declared as " + raw.getSimpleName()
                                + ", so a Long would come back as an Integer, and a record as a map. Declare its class, or annotate"
                                + " it with @JsonDeserialize if it holds only what JSON gives back");
            }
        } else if (!raw.isPrimitive() && raw != Void.class) {
            checkClass(type, raw, path);
        }
    }

    private void checkKey(Type key, String path) {
        Class<?> raw = types.classOf(key);
        requirePorted(raw, path + "[key]");
        requireUnerased(raw, path + "[key]");
        if (!types.readsKey(key) || (isState && UNTYPED.contains(raw))) {
            throw refusal(
                    path,
                    "has keys of " + raw.getTypeName()
                            + ", which cannot be read from text. Use a string, a number, an enum, a UUID or a record with one such"
                            + " component, or give the class a @JsonValue and a @JsonCreator for a string");
        }
    }

    private void checkClass(Type type, Class<?> raw, String path) {
        Reading reading = requireReader(type, path, () -> checkProperties(declared(type), path));
        String why = isRow ? ValueClasses.obstacle(reading, types) : null;
        if (why != null && types.annotation(type, JsonDeserialize.class) == null) {
            throw refusal(path, why);
        }
        boolean hasTypeId = types.hasTypeId(type);
        if (hasTypeId) {
            checkSubtypes(reading.self(), path);
        } else if (reading.kind() == Reading.Kind.ABSTRACT) {
            throw refusal(
                    path,
                    "is declared as " + raw.getName() + ", so its class is not stored. Declare that class, or give "
                            + raw.getSimpleName()
                            + " @JsonTypeInfo and @JsonSubTypes. In a JsonMachine or a table, it is enough to make it sealed");
        }
        boolean isInner = raw.isMemberClass() && !Modifier.isStatic(raw.getModifiers());
        if (reading.kind() == Reading.Kind.WITHOUT_CONSTRUCTOR && !hasTypeId && !isInner) {
            throw refusal(
                    path,
                    "is a " + raw.getName() + ", which Jackson cannot create. Make it a record, or give it a"
                            + " constructor without parameters or a @JsonCreator"
                            + (ValueClasses.isOfKotlin(raw) && !JsonTypes.isOfPlatform(raw)
                                    ? ". Kotlin's classes need jackson-module-kotlin"
                                    : ""));
        }
        if (reading.kind() == Reading.Kind.BY_PROPERTIES && !JsonTypes.isOfPlatform(raw)) {
            checkProperties(reading.properties(), path);
        }
    }

    private List<Part> declared(Type type) {
        try {
            return types.declared(type);
        } catch (RuntimeException contradictory) {
            return List.of(); // the class itself is the cause
        }
    }

    /** Jackson names no path, so {@code below} first looks for the cause in the parts of the type. */
    private Reading requireReader(Type type, String path, Runnable below) {
        try {
            return types.reading(type);
        } catch (RuntimeException unreadable) {
            below.run();
            throw new IllegalArgumentException(
                    path + " cannot be read from JSON: " + unreadable.getMessage(), unreadable);
        }
    }

    private void checkSubtypes(Part part, String path) {
        List<Class<?>> concrete = part.subtypes().stream()
                .<Class<?>>map(JsonTypes.Subtype::type)
                .filter(each -> each.isEnum() || !Modifier.isAbstract(each.getModifiers()))
                .toList();
        if (concrete.isEmpty()
                && part.annotations().apply(JsonTypeInfo.class) instanceof JsonTypeInfo info
                && info.use() == JsonTypeInfo.Id.NAME
                && info.defaultImpl() == JsonTypeInfo.class
                && JsonTypes.CUSTOMIZING.stream().map(part.annotations()).allMatch(Objects::isNull)) {
            throw refusal(path, "has no known subtypes. List them in @JsonSubTypes");
        }
        // Jackson passes the type arguments of a base on to its subtypes.
        boolean isErased = part.base().getTypeParameters().length == 0
                || types.parameters(part.type()).contains(types.resolve(ErasedTypes.Unknown.class));
        for (Class<?> each : concrete) {
            String below = path + "(" + each.getSimpleName() + ")";
            check(types.resolve(each), below);
            if (isErased) {
                checkErased(each, below);
            }
            if (isRow && ValueClasses.isOfKotlin(each) && ValueClasses.isUnboxed(types.reading(each))) {
                throw refusal(
                        below, "is a value class, which Jackson writes without its type id. Make it a data class");
            }
        }
    }

    private void checkProperties(List<Part> properties, String owner) {
        for (Part property : properties) {
            String path = owner + "." + property.name().replace(JsonTypes.UNWRAPPED, "");
            if (property.annotations().apply(JsonUnwrapped.class) != null && !hasProperties(property.type())) {
                throw refusal(
                        path,
                        "has @JsonUnwrapped but no properties, so some versions of Jackson drop it. Remove the annotation");
            }
            boolean isUpToApplication = Stream.concat(JsonTypes.CUSTOMIZING.stream(), Stream.of(JacksonInject.class))
                    .anyMatch(each -> property.annotations().apply(each) != null);
            if (isUpToApplication || property.name().endsWith(JsonTypes.DERIVED)) {
                continue;
            }
            if (property.annotations().apply(JsonFormat.class) instanceof JsonFormat format
                    && dropsPartOfTime(format.pattern(), property.base())) {
                throw refusal(
                        path,
                        "has the pattern '" + format.pattern() + "', which drops a part of the time. Truncate its"
                                + " values to what the pattern keeps, and confirm that with @JsonDeserialize on the property");
            }
            if (property.annotations().apply(JsonTypeInfo.class) != null
                    && !property.subtypes().isEmpty()) {
                checkSubtypes(property, path);
            } else if (property.annotations().apply(JsonTypeInfo.class) == null) {
                check(property.type(), path);
            }
        }
    }

    private boolean hasProperties(Type type) {
        Class<?> raw = types.classOf(type);
        return raw == Optional.class || !(JsonTypes.isOfPlatform(raw) || raw.isEnum() || types.contentOf(type) != null);
    }

    private static boolean dropsPartOfTime(String pattern, Class<?> type) {
        ZonedDateTime next;
        if (type == LocalDate.class) {
            next = SAMPLE.plusDays(1);
        } else if (type == Date.class) {
            next = SAMPLE.plus(Duration.ofMillis(1));
        } else if (Temporal.class.isAssignableFrom(type)
                && !type.getSimpleName().startsWith("Year")) {
            next = SAMPLE.plusNanos(1);
        } else {
            return false;
        }
        try {
            DateTimeFormatter format = DateTimeFormatter.ofPattern(pattern, Locale.ROOT);
            return !pattern.isEmpty() && format.format(SAMPLE).equals(format.format(next));
        } catch (IllegalArgumentException | DateTimeException ofOtherSyntax) {
            return false; // each value is still checked
        }
    }

    /** Jackson 3 ignores the annotations of Jackson 2's databind, so it would read what Jackson 2 wrote as another value. */
    private void requirePorted(Class<?> type, String path) {
        if (type.getName().startsWith(JACKSON_2)) {
            throw refusal(path, "is a " + type.getName() + " of Jackson 2. Use the class from tools.jackson.databind");
        }
        if (!JsonTypes.isOfPlatform(type) && !types.hasMixIn(type)) {
            Stream.concat(Reflection.hierarchy(type), StoredClasses.members(type))
                    .forEach(each -> checkAnnotations(each, type, path));
        }
    }

    private static void checkAnnotations(AnnotatedElement element, Class<?> owner, String path) {
        List<String> names = Stream.of(element.getAnnotations())
                .map(annotation -> annotation.annotationType().getName())
                .toList();
        for (String name : names) {
            String ported = name.replace(JACKSON_2, "tools.jackson.databind.");
            if (!names.contains(ported)) {
                throw refusal(
                        path,
                        "has @" + name.substring(name.lastIndexOf('.') + 1) + " of Jackson 2 in "
                                + (element instanceof Class<?> base ? base : owner).getName()
                                + ", which Jackson 3 ignores. Add @" + ported
                                + ". If you cannot change the class, give it a mix-in in a mapper of your own");
            }
        }
    }

    private static IllegalArgumentException refusal(String path, String why) {
        return new IllegalArgumentException(path + " " + why);
    }
}
