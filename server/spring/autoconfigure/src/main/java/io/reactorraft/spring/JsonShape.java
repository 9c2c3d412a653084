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
import io.reactorraft.spring.internal.json.JsonMark;
import io.reactorraft.spring.internal.json.JsonTypes;
import io.reactorraft.spring.internal.json.JsonTypes.Part;
import io.reactorraft.spring.internal.json.JsonTypes.Reading;
import io.reactorraft.spring.internal.json.JsonTypes.Subtype;
import io.reactorraft.spring.internal.json.SealedTypes;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.DigestUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Describes how a mapper decodes a type. Members compare fingerprints of this description, and a member whose fingerprint differs is asked
 * to test-decode a command before it is proposed. Code affects decoding too, as when a constructor checks its arguments, so the fingerprint
 * covers the class files in the package of each decoded class. A needless difference only costs a round trip, but a missed difference skips
 * the check.
 *
 * @param description what the mapper knows about the types, which its modules and mix-ins can change
 * @param code one class of each package that the fingerprint covers
 * @param classes the classes that values of the type may have
 * @param typeIdProperties the names of the properties that hold type ids
 */
record JsonShape(String description, List<Class<?>> code, List<Class<?>> classes, Set<String> typeIdProperties) {
    /** Limits the number of described types, because a recursive generic type can expand without end. */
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

    /** The shape of a type and its fingerprint, each computed on first use. */
    static final class Lazy {
        private final Supplier<JsonShape> described;
        private final Supplier<Long> fingerprint;

        Lazy(Type type, JsonTypes types) {
            this.described = SingletonSupplier.of(() -> of(type, types));
            this.fingerprint = SingletonSupplier.of(() -> described.get().fingerprint());
        }

        JsonShape described() {
            return described.get();
        }

        long fingerprint() {
            return fingerprint.get();
        }
    }

    static JsonShape of(Type root, JsonTypes types) {
        Description description = new Description(types);
        description.add(JsonMark.INCOMPATIBLE); // release 0.7 cannot read that, so it must be asked
        description.refer(root);
        for (int next = 0; next < description.met.size(); next++) {
            description.describeOrHash(description.met.get(next), next < MAX_TYPES);
        }
        return new JsonShape(
                description.text.toString(),
                List.copyOf(description.packages.values()),
                description.met.stream().<Class<?>>map(types::classOf).toList(),
                Set.copyOf(description.typeIdProperties));
    }

    /** Hashes what {@link ValueHash} depends on: the names and types of the classes, their fields and their constants. */
    long ofValues() {
        String fields = classes.stream()
                .flatMap(type -> type.isEnum() ? Stream.empty() : StoredClasses.fields(type).stream())
                .map(field -> field.getName() + " " + field.getGenericType().getTypeName())
                .collect(Collectors.joining(","));
        return hash((description + fields).getBytes(StandardCharsets.UTF_8));
    }

    /** Whether release 0.7 wrote such a property for a helper getter of one of the classes. */
    boolean isOfHelper(String property) {
        return classes.stream().anyMatch(type -> StoredClasses.isOfHelper(type, property));
    }

    /** Hashes the description and the class files. Blocks while it reads the files. */
    long fingerprint() {
        // Add up the hashes, because a sum does not depend on the order of the files.
        long sum = hash(description.getBytes(StandardCharsets.UTF_8));
        try {
            for (Class<?> type : code) {
                String folder = ClassUtils.classPackageAsResourcePath(type);
                String files = "classpath*:" + (folder.isEmpty() ? "" : folder + "/") + "*.class";
                for (Resource file :
                        new PathMatchingResourcePatternResolver(type.getClassLoader()).getResources(files)) {
                    sum += hash(file.getContentAsByteArray());
                }
            }
            return sum;
        } catch (IOException | RuntimeException unreadable) {
            // The code is unknown, so return a fingerprint that matches no other process.
            LoggerFactory.getLogger(JsonShape.class)
                    .warn("Other members read each command first, because class files cannot be read", unreadable);
            return System.nanoTime();
        }
    }

    private static long hash(byte[] bytes) {
        return ByteBuffer.wrap(DigestUtils.md5Digest(bytes)).getLong();
    }

    private static final class Description {
        private final JsonTypes types;
        private final StringBuilder text = new StringBuilder();
        private final List<Type> met = new ArrayList<>();
        private final Map<Type, Integer> numbers = new HashMap<>();
        private final Map<String, Class<?>> packages = new HashMap<>();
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
            Class<?> raw = types.classOf(type);
            addCode(raw);
            try {
                if (isWithinLimit) {
                    describe(type, raw);
                }
            } catch (RuntimeException | LinkageError | StackOverflowError unknowable) {
                // The codec may work all the same: a type that Jackson cannot handle need never occur in a command.
                add("unknowable");
            }
        }

        private void describe(Type type, Class<?> raw) {
            types.parameters(type).forEach(this::refer);
            if (raw.isArray() || JsonTypes.isOfPlatform(raw)) {
                return;
            }
            Reading reading = types.reading(type);
            if (!JsonTypes.isOfPlatform(reading.reader())) {
                addCode(reading.reader());
            }
            addAnnotations(reading.self().annotations());
            addSubtypes(reading.self());
            if (raw.isEnum()) {
                Stream.of(raw.getEnumConstants()).forEach(each -> add(((Enum<?>) each).name()));
                return;
            }
            for (Part property : sorted(reading.properties().stream(), Part::name)) {
                add(property.name());
                refer(property.type());
                addAnnotations(property.annotations());
                addSubtypes(property);
            }
            addUnnamedInputs(raw);
        }

        /** Describes the types that delegating creators and any-setters read, because those values belong to no property. */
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

        private void addSubtypes(Part part) {
            if (part.annotations().apply(JsonTypeInfo.class) instanceof JsonTypeInfo info) {
                String property = info.property().isEmpty() ? info.use().getDefaultPropertyName() : info.property();
                if (property != null) {
                    typeIdProperties.add(property);
                }
                for (Subtype subtype : sorted(part.subtypes().stream(), each -> each.type() + " " + each.id())) {
                    add(String.valueOf(subtype.id()));
                    refer(subtype.type());
                }
            }
            if (SealedTypes.needsId(part.base())) {
                typeIdProperties.add(SealedTypes.PROPERTY);
            }
            // Add the permitted subclasses, because Jackson does not list subtypes that it finds by class name.
            if (part.base().isSealed() && !part.base().isEnum() && !JsonTypes.isOfPlatform(part.base())) {
                sorted(Stream.of(part.base().getPermittedSubclasses()), Class::getName)
                        .forEach(this::refer);
            }
        }

        private void addAnnotations(Function<Class<? extends Annotation>, @Nullable Annotation> annotations) {
            Stream.concat(ANNOTATIONS.stream(), types.ownAnnotations().stream())
                    .map(annotations)
                    .filter(Objects::nonNull)
                    .forEach(this::addAnnotation);
        }

        /** Describes an annotation without its default values, so that a Jackson with more attributes gives the same text. */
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
            for (Class<?> each = type;
                    each != null && !each.isArray() && !JsonTypes.isOfPlatform(each);
                    each = each.getSuperclass()) {
                packages.putIfAbsent(each.getPackageName(), each);
            }
        }

        private static <E> List<E> sorted(Stream<E> elements, Function<E, String> key) {
            return elements.sorted(Comparator.comparing(key)).toList();
        }
    }
}
