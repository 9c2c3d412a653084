package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.JsonTypes.Part;
import io.reactorraft.json.internal.types.JsonTypes.Reading;
import io.reactorraft.json.internal.types.Reflection;
import io.reactorraft.json.internal.types.SealedTypes;
import java.lang.annotation.Annotation;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes what a mapper reads as a type. Members compare commands with it during a rollout, and compare the hashes of their states only
 * if it is the same.
 *
 * @param nodes as {@link JsonSchema} defines them. They name no class of the application, so classes may be renamed
 * @param classes the classes that values of the type may have
 */
record JsonShape(List<Map<String, Object>> nodes, List<Class<?>> classes) {
    /** Limits the number of described types, because a recursive generic type can expand without end. */
    static final int MAX_TYPES = 1_000;

    /** {@code constants} gives the text that stands for an enum constant in JSON. */
    static JsonShape of(Type root, JsonTypes types, Function<Enum<?>, String> constants) {
        Walk walk = new Walk(types, constants);
        walk.refer(root, true);
        while (!walk.undescribed.isEmpty()) {
            walk.undescribed.remove().run();
        }
        return new JsonShape(List.copyOf(walk.nodes), List.copyOf(walk.classes));
    }

    /** Hashes what {@link ValueHash} depends on: the names and types of the classes, their fields and their constants. */
    long ofValues() {
        String fields = classesWithFields().stream()
                .map(type -> type.getName()
                        + (type.isEnum()
                                        ? Stream.of(type.getEnumConstants()).map(each -> ((Enum<?>) each).name())
                                        : StoredClasses.fields(type).stream()
                                                .map(field -> field.getName() + " "
                                                        + field.getGenericType().getTypeName()))
                                .toList())
                .collect(Collectors.joining());
        try {
            byte[] text = (nodes + fields).getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.wrap(MessageDigest.getInstance("MD5").digest(text))
                    .getLong();
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("this Java has no MD5", missing);
        }
    }

    /** Whether Jackson 2 and 3 might create a part of a value in different ways. An open type may have any subclass. */
    boolean hasChoiceOfConstructors() {
        return classes.contains(Object.class)
                || classesWithFields().stream()
                        .filter(type -> !JsonTypes.isOfPlatform(type) && !type.isRecord() && !type.isEnum())
                        .filter(type -> !Collection.class.isAssignableFrom(type) && !Map.class.isAssignableFrom(type))
                        .anyMatch(type -> Modifier.isAbstract(type.getModifiers())
                                ? !type.isSealed()
                                : type.getDeclaredConstructors().length > 1 || type.getConstructors().length == 0);
    }

    private Set<Class<?>> classesWithFields() {
        Set<Class<?>> all = new LinkedHashSet<>();
        classes.forEach(type -> addWithFields(type, all));
        return all;
    }

    /** A field may hold a class that the JSON does not show, as behind a {@code @JsonValue}. */
    private static void addWithFields(Type type, Set<Class<?>> all) {
        if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments())
                    .filter(each -> !(each instanceof TypeVariable<?>))
                    .forEach(each -> addWithFields(each, all));
        }
        Class<?> declared = Reflection.classOf(type);
        Class<?> raw = declared.isArray() ? declared.getComponentType() : declared;
        if (all.size() < MAX_TYPES && all.add(raw) && !raw.isEnum()) {
            StoredClasses.fields(raw).forEach(field -> addWithFields(field.getGenericType(), all));
        }
    }

    private static final class Walk {
        private static final List<String> CLASSES_OF_VALUES = List.of("as", "keyAs", "contentAs", "defaultImpl");

        private final JsonTypes types;
        private final Function<Enum<?>, String> constants;
        private final List<Map<String, Object>> nodes = new ArrayList<>();
        private final Set<Class<?>> classes = new LinkedHashSet<>();
        private final Map<Key, Integer> numbers = new HashMap<>();
        private final Queue<Runnable> undescribed = new ArrayDeque<>();

        /** {@code withId} is false for what follows the type id. */
        private record Key(Type type, boolean withId) {}

        Walk(JsonTypes types, Function<Enum<?>, String> constants) {
            this.types = types;
            this.constants = constants;
        }

        private int refer(Type type, boolean withId) {
            Key key = new Key(types.resolve(type), withId);
            if (numbers.size() >= MAX_TYPES && !numbers.containsKey(key)) {
                return JsonSchema.ANY;
            }
            return numbers.computeIfAbsent(key, unmet -> add(node -> describe(unmet.type(), withId, node)));
        }

        private int add(Consumer<Map<String, Object>> describe) {
            Map<String, Object> node = new TreeMap<>();
            nodes.add(node);
            undescribed.add(() -> {
                try {
                    describe.accept(node);
                } catch (RuntimeException | LinkageError | StackOverflowError unknowable) {
                    // The codec may work all the same: a type that Jackson cannot handle need never occur in a value.
                    node.clear();
                }
            });
            return nodes.size() - 1;
        }

        private void describe(Type type, boolean withId, Map<String, Object> node) {
            Class<?> raw = types.classOf(type);
            classes.add(raw);
            types.parameters(type).forEach(each -> refer(each, true));
            if (types.contentOf(type) != null) {
                describeContainer(type, content -> refer(content, true), node);
            } else if (withId && !JsonTypes.isOfPlatform(raw) && types.hasTypeId(type)) {
                describeSubtypes(types.reading(type).self(), node);
            } else if (raw.isEnum()) {
                node.put(JsonSchema.CONSTANTS, constantsOf(raw));
            } else if (JsonTypes.isOfPlatform(raw)) {
                node.put(JsonSchema.LEAF, Reflection.boxed(raw).getName());
            } else {
                describeClass(type, raw, node);
            }
        }

        private void describeContainer(Type type, ToIntFunction<Type> contents, Map<String, Object> node) {
            Class<?> raw = types.classOf(type);
            Type key = types.keyOf(type);
            if (key != null) {
                node.put(JsonSchema.KEYS, refer(key, false));
            }
            String kind = Set.class.isAssignableFrom(raw)
                    ? JsonSchema.SET
                    : raw.isArray() || Collection.class.isAssignableFrom(raw) ? JsonSchema.LIST : JsonSchema.SAME_AS;
            node.put(
                    key != null ? JsonSchema.VALUES : kind,
                    contents.applyAsInt(Objects.requireNonNull(types.contentOf(type))));
        }

        private List<String> constantsOf(Class<?> type) {
            Set<String> texts = new TreeSet<>();
            Stream.of(type.getEnumConstants()).forEach(each -> texts.add(constants.apply((Enum<?>) each)));
            Stream.of(type.getFields()).forEach(field -> texts.addAll(aliases(field.getAnnotation(JsonAlias.class))));
            return List.copyOf(texts);
        }

        private static List<String> aliases(@Nullable Annotation alias) {
            return alias instanceof JsonAlias given ? List.of(given.value()) : List.of();
        }

        /** A sealed type without an annotation has its id from {@link SealedTypes}. */
        private void describeSubtypes(Part part, Map<String, Object> node) {
            JsonTypeInfo info = (JsonTypeInfo) part.annotations().apply(JsonTypeInfo.class);
            String use = info == null ? "NAME" : info.use().name();
            Map<String, Class<?>> byId = new TreeMap<>();
            if (use.endsWith("NAME")) {
                for (JsonTypes.Subtype subtype : part.subtypes()) {
                    String name = subtype.type().getName();
                    String byDefault = use.equals("NAME")
                            ? name.substring(name.lastIndexOf('.') + 1)
                            : subtype.type().getSimpleName();
                    byId.put(Objects.requireNonNullElse(subtype.id(), byDefault), subtype.type());
                }
            } else {
                part.subtypes().forEach(each -> byId.put(each.type().getName(), each.type()));
                permitted(part.base()).forEach(each -> byId.put(each.getName(), each));
            }
            Map<String, Integer> subtypes = new TreeMap<>();
            byId.forEach((id, type) ->
                    subtypes.put(id, refer(type == part.base() ? baseOf(part.type()) : type, false)));
            referToClassesIn(info);
            boolean areListed =
                    use.endsWith("NAME") || (use.equals("CLASS") && part.base().isSealed());
            if (areListed && (info == null || info.include() != JsonTypeInfo.As.EXTERNAL_PROPERTY)) {
                node.put(JsonSchema.SUBTYPES, subtypes);
                node.put(JsonSchema.TYPE_ID, info == null ? SealedTypes.PROPERTY : propertyOf(info));
            }
        }

        private Type baseOf(Type type) {
            return Objects.requireNonNullElse(types.contentOf(type), type);
        }

        private static String propertyOf(JsonTypeInfo info) {
            if (info.include() == JsonTypeInfo.As.WRAPPER_OBJECT) {
                return "";
            }
            return info.property().isEmpty() ? info.use().getDefaultPropertyName() : info.property();
        }

        private static Stream<Class<?>> permitted(Class<?> type) {
            return type.isSealed() && !type.isEnum()
                    ? Stream.of(type.getPermittedSubclasses())
                            .flatMap(each -> Stream.concat(Stream.of(each), permitted(each)))
                    : Stream.empty();
        }

        private void describeClass(Type type, Class<?> raw, Map<String, Object> node) {
            permitted(raw).forEach(each -> refer(each, false));
            List<Type> inputs = unnamedInputs(raw);
            inputs.forEach(each -> refer(each, true));
            Reading reading = types.reading(type);
            JsonTypes.CUSTOMIZING.forEach(
                    each -> referToClassesIn(reading.self().annotations().apply(each)));
            Map<String, Integer> properties = new TreeMap<>();
            Set<String> former = new TreeSet<>();
            addProperties(type, "", "", properties, former, new HashSet<>());
            Type value = valueOf(raw);
            if (value != null || (reading.kind() == Reading.Kind.OTHER && inputs.size() == 1)) {
                node.put(JsonSchema.SAME_AS, refer(value != null ? value : inputs.getFirst(), true));
            } else if (types.annotation(type, JsonFormat.class) instanceof JsonFormat format
                    && format.shape() == JsonFormat.Shape.ARRAY) {
                node.put(JsonSchema.PLACES, reading.properties().size());
            } else if (reading.kind() == Reading.Kind.BY_PROPERTIES) {
                node.put(JsonSchema.PROPERTIES, properties);
                node.put(JsonSchema.FORMER, List.copyOf(former));
                node.put(JsonSchema.COMPUTED, List.copyOf(new TreeSet<>(StoredClasses.derived(raw))));
                node.put(JsonSchema.KEEPS_OTHERS, StoredClasses.keepsAnyProperty(raw));
                node.put(JsonSchema.MIGRATES, StoredClasses.migration(raw) != null);
                node.put(JsonSchema.REQUIRED, names(reading, Walk::isRequired));
                node.put(
                        JsonSchema.PRIMITIVE,
                        names(reading, each -> types.classOf(each.type()).isPrimitive()));
                node.values().removeIf(each -> each.equals(false) || each.equals(List.of()));
            }
        }

        private static List<String> names(Reading reading, Predicate<Part> wanted) {
            return reading.properties().stream()
                    .filter(wanted)
                    .map(Part::name)
                    .sorted()
                    .toList();
        }

        /** The type that the class is written as; null without a {@code @JsonValue}. */
        private static @Nullable Type valueOf(Class<?> type) {
            return Stream.of(type.getMethods())
                    .filter(method -> method.isAnnotationPresent(JsonValue.class) && !method.isBridge())
                    .map(Method::getGenericReturnType)
                    .findFirst()
                    .orElse(null);
        }

        private static boolean isRequired(Part property) {
            return !property.name().contains(" ")
                    && property.annotations().apply(JsonProperty.class) instanceof JsonProperty given
                    && given.required();
        }

        /** {@code open} has the classes that are being unwrapped, because a class may unwrap itself. */
        private void addProperties(
                Type type, String prefix, String suffix, Map<String, Integer> all, Set<String> former, Set<Type> open) {
            if (!open.add(type)) {
                return;
            }
            var ignorals = JsonIgnoreProperties.Value.from(
                    (JsonIgnoreProperties) types.annotation(type, JsonIgnoreProperties.class));
            UnknownProperties.removed(types.classOf(type), ignorals).forEach(name -> {
                all.put(prefix + name + suffix, JsonSchema.ANY);
                former.add(prefix + name + suffix);
            });
            for (Part property : types.reading(type).properties().stream()
                    .sorted(Comparator.comparing(Part::name))
                    .toList()) {
                int number = referToValueOf(property);
                if (property.annotations().apply(JsonUnwrapped.class) instanceof JsonUnwrapped part && part.enabled()) {
                    addProperties(
                            baseOf(property.type()), prefix + part.prefix(), part.suffix() + suffix, all, former, open);
                } else if (!property.name().endsWith(JsonTypes.DERIVED)) {
                    String name = prefix + property.name().replace(JsonTypes.UNWRAPPED, "") + suffix;
                    all.put(name, number);
                    former.remove(name);
                    aliases(property.annotations().apply(JsonAlias.class)).forEach(alias -> {
                        if (all.put(alias, number) == null) {
                            former.add(alias);
                        }
                    });
                }
            }
            open.remove(type);
        }

        private int referToValueOf(Part property) {
            int declared = refer(property.type(), true);
            boolean isCustom = property.annotations().apply(JsonFormat.class) instanceof JsonFormat format
                    && !(format.pattern().isEmpty()
                            && (format.shape() == JsonFormat.Shape.ANY || format.shape() == JsonFormat.Shape.STRING));
            for (Class<? extends Annotation> own : JsonTypes.CUSTOMIZING) {
                isCustom |= namesCode(property.annotations().apply(own));
                referToClassesIn(property.annotations().apply(own));
            }
            int number = property.annotations().apply(JsonTypeInfo.class) == null
                    ? declared
                    : referWithId(property.type(), property);
            return isCustom ? JsonSchema.ANY : number;
        }

        /** Whether the annotation does more than choose the class of a value. */
        private static boolean namesCode(@Nullable Annotation annotation) {
            return annotation != null
                    && Stream.of(annotation.annotationType().getDeclaredMethods())
                            .filter(attribute -> !CLASSES_OF_VALUES.contains(attribute.getName()))
                            .anyMatch(attribute -> !Objects.deepEquals(
                                    Reflection.attribute(annotation, attribute.getName()),
                                    attribute.getDefaultValue()));
        }

        /** The type id of a property applies to the contents of its container. */
        private int referWithId(Type type, Part property) {
            return add(node -> {
                if (types.contentOf(type) == null) {
                    describeSubtypes(property, node);
                } else {
                    describeContainer(type, content -> referWithId(content, property), node);
                }
            });
        }

        private void referToClassesIn(@Nullable Annotation annotation) {
            for (String attribute : CLASSES_OF_VALUES) {
                if (Reflection.attribute(annotation, attribute) instanceof Class<?> type
                        && !type.isAnnotation()
                        && type != Void.class) {
                    refer(type, false);
                }
            }
        }

        /** The types that delegating creators and any-setters read, whose values belong to no property. */
        private static List<Type> unnamedInputs(Class<?> type) {
            List<Type> inputs = new ArrayList<>();
            Stream.<Executable>concat(Stream.of(type.getDeclaredConstructors()), Reflection.methods(type))
                    .filter(each -> each.isAnnotationPresent(JsonCreator.class)
                            || each.isAnnotationPresent(JsonAnySetter.class))
                    .sorted(Comparator.comparing(Executable::toString))
                    .forEach(each -> inputs.addAll(List.of(each.getGenericParameterTypes())));
            Reflection.fields(type)
                    .filter(field -> field.isAnnotationPresent(JsonAnySetter.class))
                    .forEach(field -> inputs.add(field.getGenericType()));
            return inputs;
        }
    }
}
