package io.reactorraft.spring;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRootName;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.reactorraft.spring.JsonTypes.Part;
import io.reactorraft.spring.JsonTypes.Reading;
import io.reactorraft.spring.JsonTypes.Subtype;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.DigestUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A fingerprint of the JSON that a mapper reads for a type. Types are numbered in the order in which they are met, so their names count only
 * where they are type ids. Where code decides what is read, as in a custom deserializer, the class files of its package count: a
 * needless difference costs a round trip, but a missed one switches the guard off.
 *
 * @param typeIdProperties the names of the properties that hold type ids
 */
record JsonShape(long fingerprint, Set<String> typeIdProperties) {
    /** A generic type can expand without end. */
    static final int MAX_TYPES = 1_000;

    private static final List<Class<? extends Annotation>> ANNOTATIONS = List.of(
            JsonAlias.class,
            JsonEnumDefaultValue.class,
            JsonFormat.class,
            JsonIdentityInfo.class,
            JsonIgnoreProperties.class,
            JsonIncludeProperties.class,
            JsonProperty.class,
            JsonRootName.class,
            JsonSetter.class,
            JsonTypeInfo.class,
            JsonUnwrapped.class);

    static JsonShape of(Type root, JsonTypes types) {
        Description description = new Description(types);
        description.refer(root);
        for (int next = 0; next < description.met.size(); next++) {
            description.describeOrHash(description.met.get(next), next < MAX_TYPES);
        }
        return new JsonShape(
                hash(description.text.toString().getBytes(StandardCharsets.UTF_8)),
                Set.copyOf(description.typeIdProperties));
    }

    private static long hash(byte[] bytes) {
        return ByteBuffer.wrap(DigestUtils.md5Digest(bytes)).getLong();
    }

    private static final class Description {
        private final JsonTypes types;
        private final StringBuilder text = new StringBuilder();
        private final List<Type> met = new ArrayList<>();
        private final Map<Type, Integer> numbers = new HashMap<>();
        private final Map<String, Long> packages = new HashMap<>();
        private final Set<String> typeIdProperties = new HashSet<>();

        Description(JsonTypes types) {
            this.types = types;
        }

        private void add(Object fact) {
            text.append(fact).append('\0');
        }

        private void refer(Type type) {
            add(numbers.computeIfAbsent(types.resolve(type), unmet -> {
                met.add(unmet);
                return met.size();
            }));
        }

        private void describeOrHash(Type type, boolean isWithinLimit) {
            add("type");
            try {
                if (isWithinLimit) {
                    describe(type, types.classOf(type));
                    return;
                }
            } catch (RuntimeException | LinkageError | StackOverflowError unknowable) {
                // The codec may work all the same: a type that Jackson cannot handle need never occur in a command.
                add("unknowable");
            }
            addCode(types.classOf(type));
        }

        private void describe(Type type, Class<?> raw) {
            types.parameters(type).forEach(this::refer);
            if (raw.isArray() || JsonTypes.isOfPlatform(raw)) {
                add(raw.isArray() ? "array" : raw.getName());
                return;
            }
            Reading reading = types.reading(type);
            if (!JsonTypes.isOfPlatform(reading.reader())) {
                addCode(reading.reader());
                addCode(raw);
            }
            addAnnotations(reading.self().annotations());
            addSubtypes(reading.self(), raw, !raw.isEnum() && isAbstract(raw));
            if (raw.isEnum()) {
                addConstants(raw);
                return;
            }
            for (Part property : sorted(reading.properties().stream(), Part::name)) {
                add(property.name());
                refer(property.type());
                addAnnotations(property.annotations());
                addSubtypes(property, raw, false);
            }
            addUnnamedInputs(raw);
        }

        private void addConstants(Class<?> type) {
            for (Object constant : type.getEnumConstants()) {
                String name = ((Enum<?>) constant).name();
                add(name);
                add(hash(types.json(constant)));
                Field field = ReflectionUtils.findField(type, name);
                if (field != null) {
                    addAnnotations(field::getAnnotation);
                }
            }
        }

        /** Delegating creators and any-setters read values that belong to no property. */
        private void addUnnamedInputs(Class<?> type) {
            Stream<Executable> all = Stream.concat(
                    Stream.of(type.getDeclaredConstructors()), Stream.of(ReflectionUtils.getAllDeclaredMethods(type)));
            for (Executable input : sorted(all.filter(Description::readsJson), Executable::toString)) {
                add("input");
                Stream.of(input.getGenericParameterTypes()).forEach(this::refer);
            }
            ReflectionUtils.doWithFields(
                    type,
                    field -> refer(field.getGenericType()),
                    field -> field.isAnnotationPresent(JsonAnySetter.class));
        }

        private static boolean readsJson(Executable input) {
            return input.isAnnotationPresent(JsonCreator.class) || input.isAnnotationPresent(JsonAnySetter.class);
        }

        private void addSubtypes(Part part, Class<?> owner, boolean isAbstract) {
            JsonTypeInfo info = (JsonTypeInfo) part.annotations().apply(JsonTypeInfo.class);
            if (info == null || info.use() == JsonTypeInfo.Id.NONE) {
                if (isAbstract) {
                    addAnySubclass(part.base(), owner);
                }
                return;
            }
            String property = info.property().isEmpty() ? info.use().getDefaultPropertyName() : info.property();
            if (property != null) {
                typeIdProperties.add(property);
            }
            List<Subtype> concrete = part.subtypes().stream()
                    .filter(each -> each.id() != null || !isAbstract(each.type()))
                    .toList();
            for (Subtype subtype : sorted(concrete.stream(), each -> id(info, each) + " " + each.type())) {
                add(id(info, subtype));
                refer(subtype.type());
            }
            if (!Set.of("NAME", "SIMPLE_NAME", "DEDUCTION").contains(info.use().name())) {
                addAnySubclass(part.base(), owner);
            }
        }

        /** The constants are named as text, since Jackson 2.15 lacks one of them. */
        private static String id(JsonTypeInfo info, Subtype subtype) {
            Class<?> type = subtype.type();
            return switch (info.use().name()) {
                case "DEDUCTION" -> "";
                case "SIMPLE_NAME" -> Objects.requireNonNullElse(subtype.id(), type.getSimpleName());
                case "NAME" ->
                    Objects.requireNonNullElse(subtype.id(), type.getName().replaceFirst(".*\\.", ""));
                default -> type.getName();
            };
        }

        /** Jackson finds these subtypes by their class names, so it has no list of them. */
        private void addAnySubclass(Class<?> base, Class<?> owner) {
            if (base.isSealed()) {
                for (Class<?> permitted : sorted(Stream.of(base.getPermittedSubclasses()), Class::getName)) {
                    add(permitted.getName());
                    refer(permitted);
                    addAnySubclass(permitted, owner);
                }
            } else if (!Modifier.isFinal(base.getModifiers())) {
                addCode(JsonTypes.isOfPlatform(base) ? owner : base);
            }
        }

        private void addAnnotations(Function<Class<? extends Annotation>, @Nullable Annotation> annotations) {
            Stream.concat(ANNOTATIONS.stream(), types.ownAnnotations().stream())
                    .map(annotations)
                    .filter(Objects::nonNull)
                    .forEach(this::addAnnotation);
        }

        /** Defaults are left out, since later versions of Jackson have more attributes. */
        private void addAnnotation(Annotation annotation) {
            add("@" + annotation.annotationType().getSimpleName());
            Map<String, Object> given = new TreeMap<>();
            for (Method attribute : annotation.annotationType().getDeclaredMethods()) {
                Object value = ReflectionUtils.invokeMethod(attribute, annotation);
                if (value != null && !Objects.deepEquals(value, attribute.getDefaultValue())) {
                    given.put(attribute.getName(), value);
                }
            }
            given.forEach((name, value) -> {
                add(name);
                if (!(value instanceof Class<?> type)) {
                    add(Arrays.deepToString(new Object[] {value}));
                } else if (name.matches("as|keyAs|contentAs|defaultImpl")) {
                    refer(type);
                } else {
                    addCode(type);
                }
            });
        }

        private void addCode(Class<?> type) {
            add(type.getName());
            if (!JsonTypes.isOfPlatform(type)) {
                add(packages.computeIfAbsent(type.getPackageName(), unread -> hashPackageOf(type)));
            }
        }

        private static long hashPackageOf(Class<?> type) {
            String folder = ClassUtils.classPackageAsResourcePath(type);
            String files = "classpath*:" + (folder.isEmpty() ? "" : folder + "/") + "*.class";
            try {
                // A sum does not depend on the order of the files.
                long sum = 0;
                for (Resource file :
                        new PathMatchingResourcePatternResolver(type.getClassLoader()).getResources(files)) {
                    sum += hash(file.getContentAsByteArray());
                }
                return sum;
            } catch (IOException | RuntimeException unreadable) {
                // Nothing is known about this code, so no other process may seem to have the same.
                return System.nanoTime();
            }
        }

        private static boolean isAbstract(Class<?> type) {
            return Modifier.isAbstract(type.getModifiers());
        }

        private static <E> List<E> sorted(Stream<E> elements, Function<E, String> key) {
            return elements.sorted(Comparator.comparing(key)).toList();
        }
    }
}
