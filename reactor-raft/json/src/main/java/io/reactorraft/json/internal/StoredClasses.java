package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonGetter;
import com.fasterxml.jackson.annotation.JsonKey;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import io.reactorraft.json.JsonMigration;
import io.reactorraft.json.NotStored;
import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.Reflection;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Says by reflection what belongs to the stored value of a class, and what does not. */
final class StoredClasses {
    private static final Pattern GETTER = Pattern.compile("(get|is).+");

    /** With one of these, the application asks for a getter to be written. */
    private static final List<Class<? extends Annotation>> WRITTEN =
            List.of(JsonProperty.class, JsonGetter.class, JsonValue.class, JsonAnyGetter.class, JsonKey.class);

    private static final ClassValue<List<Field>> FIELDS = cached(StoredClasses::findFields);
    private static final ClassValue<List<Method>> HELPERS = cached(StoredClasses::findHelpers);
    private static final ClassValue<Set<String>> DERIVED = cached(StoredClasses::findDerived);
    private static final ClassValue<Boolean> UNWRAPS =
            cached(type -> members(type).anyMatch(member -> member.isAnnotationPresent(JsonUnwrapped.class)));

    private StoredClasses() {}

    private static <V> ClassValue<V> cached(Function<Class<?>, V> find) {
        return new ClassValue<>() {
            @Override
            protected V computeValue(Class<?> type) {
                return find.apply(type);
            }
        };
    }

    /** The fields that make up the value, ordered by name. Those that a class of the platform declares are not among them. */
    static List<Field> fields(Class<?> type) {
        return FIELDS.get(type);
    }

    private static List<Field> findFields(Class<?> type) {
        return instanceFields(type).stream()
                .filter(field -> !Modifier.isTransient(field.getModifiers())
                        && !Reflection.isMarked(field, NotStored.class)
                        && !field.isAnnotationPresent(JacksonInject.class))
                .filter(Field::trySetAccessible)
                .sorted(Comparator.comparing(Field::getName))
                .toList();
    }

    private static List<Field> instanceFields(Class<?> type) {
        return Reflection.fields(type)
                .filter(field -> !Modifier.isStatic(field.getModifiers())
                        && !field.isSynthetic()
                        && !field.getName().contains("$") // made by a compiler, as for Kotlin's lazy
                        && !JsonTypes.isOfPlatform(field.getDeclaringClass()))
                .toList();
    }

    static boolean hasField(Class<?> type, String property) {
        return fields(type).stream().anyMatch(field -> isNamed(field, property));
    }

    /** Lombok and Kotlin give the field {@code isOpen} the getter {@code isOpen()}, whose property is {@code open}. */
    private static boolean isNamed(Field field, String property) {
        String name = StoredJson.bare(field.getName());
        String bare = StoredJson.bare(property);
        return name.equals(bare) || name.equals("is" + bare);
    }

    /** Whether this getter only computes something from the stored fields, so that it is neither written nor called. */
    static boolean isHelper(Class<?> type, Method method, Predicate<Class<? extends Annotation>> hasAnnotation) {
        return WRITTEN.stream().noneMatch(hasAnnotation)
                && HELPERS.get(type).stream().anyMatch(each -> each.getName().equals(method.getName()))
                && method.getParameterCount() == 0;
    }

    private static List<Method> findHelpers(Class<?> type) {
        List<Method> getters = getters(type);
        if (type.isEnum() || takesAnyProperty(type) || !(type.isRecord() || showsEachField(type, getters))) {
            return List.of();
        }
        return getters.stream()
                .filter(getter -> WRITTEN.stream().noneMatch(getter::isAnnotationPresent))
                .filter(getter -> !isTypeId(type, propertyOf(getter)))
                .filter(getter -> type.isRecord()
                        ? Reflection.fields(type)
                                .noneMatch(field -> field.getName().equals(getter.getName()))
                        : !canBeGiven(type, propertyOf(getter)))
                .toList();
    }

    private static List<Method> getters(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getParameterCount() == 0
                        && !Modifier.isStatic(method.getModifiers())
                        && !JsonTypes.isOfPlatform(method.getDeclaringClass())
                        && GETTER.matcher(method.getName()).matches())
                .toList();
    }

    /** Kotlin ends the getter of a value class with a hyphen and a hash. */
    private static String propertyOf(Method getter) {
        return getter.getName().replaceAll("^(get|is)|-.*", "");
    }

    /** If a field has no getter of its own name, any other getter may be the one that stores it. */
    private static boolean showsEachField(Class<?> type, List<Method> getters) {
        return !Modifier.isAbstract(type.getModifiers())
                && fields(type).stream()
                        .allMatch(field -> Modifier.isPublic(field.getModifiers())
                                || field.isAnnotationPresent(JsonProperty.class)
                                || getters.stream().anyMatch(getter -> isNamed(field, propertyOf(getter))));
    }

    /** Whether a field, a setter or a constructor takes the property. */
    private static boolean canBeGiven(Class<?> type, String property) {
        return instanceFields(type).stream().anyMatch(field -> isNamed(field, property))
                || parameterNames(type).anyMatch(property::equalsIgnoreCase)
                || Reflection.methods(type).anyMatch(method -> method.getName().equals("set" + property));
    }

    private static Stream<String> parameterNames(Class<?> type) {
        return Stream.of(type.getDeclaredConstructors())
                .flatMap(constructor -> Stream.of(constructor.getParameters()))
                .map(Parameter::getName);
    }

    private static boolean isTypeId(Class<?> type, String property) {
        JsonTypeInfo info = Reflection.annotation(type, JsonTypeInfo.class);
        return info != null && StoredJson.bare(info.property()).equals(StoredJson.bare(property));
    }

    static boolean takesAnyProperty(Class<?> type) {
        return members(type).anyMatch(member -> member.isAnnotationPresent(JsonAnySetter.class));
    }

    static boolean unwraps(Class<?> type) {
        return UNWRAPS.get(type);
    }

    /** Whether the class writes again what its any-setter takes. */
    static boolean keepsAnyProperty(Class<?> type) {
        return takesAnyProperty(type)
                && members(type)
                        .anyMatch(member -> member.isAnnotationPresent(JsonAnyGetter.class)
                                || (member.isAnnotationPresent(JsonAnySetter.class) && !(member instanceof Method)));
    }

    /** The fields, methods, constructors and their parameters. */
    static Stream<AnnotatedElement> members(Class<?> type) {
        List<Executable> code = new ArrayList<>(List.of(type.getDeclaredConstructors()));
        code.addAll(Reflection.methods(type).toList());
        return Stream.<Stream<? extends AnnotatedElement>>of(
                        instanceFields(type).stream(),
                        code.stream(),
                        code.stream().flatMap(each -> Stream.of(each.getParameters())))
                .flatMap(Function.identity());
    }

    /** Whether release 0.7 wrote this property for a {@linkplain #isHelper helper}. */
    static boolean isOfHelper(Class<?> type, String property) {
        String name = StoredJson.bare(property);
        return HELPERS.get(type).stream()
                .anyMatch(getter -> name.equals(StoredJson.bare(propertyOf(getter)))
                        || name.equals(StoredJson.bare(getter.getName())));
    }

    /** Whether the class writes this property although it is no part of the value, as for a getter with {@code @JsonProperty}. */
    static boolean isDerived(Class<?> type, String property) {
        return DERIVED.get(type).contains(StoredJson.bare(property)) || isTypeId(type, property);
    }

    /** The {@linkplain StoredJson#bare bare} names of the {@linkplain #isDerived derived} properties. */
    static Set<String> derived(Class<?> type) {
        return DERIVED.get(type);
    }

    private static Set<String> findDerived(Class<?> type) {
        Set<String> names = new HashSet<>();
        instanceFields(type).forEach(field -> names.add(field.getName()));
        names.addAll(computedGetters(type, false).keySet());
        names.removeIf(name -> hasField(type, name));
        fields(type).stream().filter(field -> isComputed(type, field)).forEach(field -> names.add(field.getName()));
        return names.stream().map(StoredJson::bare).collect(Collectors.toUnmodifiableSet());
    }

    /** The getters that are written although no field has their name, by the {@linkplain StoredJson#bare bare} name of their property. */
    static Map<String, Method> computedGetters(Class<?> type, boolean withHelpers) {
        Map<String, Method> byName = new HashMap<>();
        getters(type).stream()
                .filter(getter ->
                        withHelpers || !HELPERS.get(getter.getDeclaringClass()).contains(getter))
                .forEach(getter -> byName.put(StoredJson.bare(propertyOf(getter)), getter));
        for (Method method : Reflection.methods(type).toList()) {
            JsonProperty property = Reflection.annotation(method, JsonProperty.class);
            JsonGetter getter = Reflection.annotation(method, JsonGetter.class);
            String given = property != null ? property.value() : getter != null ? getter.value() : null;
            String own = GETTER.matcher(method.getName()).matches() ? propertyOf(method) : method.getName();
            if (given != null && method.getParameterCount() == 0 && !hasField(type, own)) {
                byName.put(StoredJson.bare(given.isEmpty() ? own : given), method);
            }
        }
        byName.keySet().removeIf(name -> hasField(type, name));
        return byName;
    }

    /** Any other read-only field may have been data in an earlier release. */
    private static boolean isComputed(Class<?> type, Field field) {
        JsonProperty property = field.getAnnotation(JsonProperty.class);
        return property != null
                && property.access() == JsonProperty.Access.READ_ONLY
                && Modifier.isFinal(field.getModifiers())
                && !type.isRecord()
                && parameterNames(type).noneMatch(field.getName()::equalsIgnoreCase);
    }

    /** The one instance of a Kotlin {@code object}; null for any other class. */
    static @Nullable Object singleton(Class<?> type) {
        if (!ValueClasses.isOfKotlin(type)) {
            return null;
        }
        return Reflection.fields(type)
                .filter(field -> field.getName().equals("INSTANCE") && field.getType() == type)
                .filter(field -> Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                .findFirst()
                .map(field -> Reflection.valueOf(field, null))
                .orElse(null);
    }

    /** Calls the class's {@link JsonMigration}; null if it has none. */
    static @Nullable Consumer<Map<String, Object>> migration(Class<?> type) {
        List<Method> found = Stream.of(type.getDeclaredMethods())
                .filter(method -> Reflection.isMarked(method, JsonMigration.class))
                .toList();
        if (found.isEmpty()) {
            return null;
        }
        Method method = found.getFirst();
        if (found.size() > 1
                || !Modifier.isStatic(method.getModifiers())
                || method.getReturnType() != void.class
                || !List.of(method.getParameterTypes()).equals(List.of(Map.class))) {
            throw new IllegalArgumentException(type.getName()
                    + " may have one @JsonMigration, of this form: static void migrate(Map<String, Object> json)");
        }
        method.setAccessible(true);
        return json -> Reflection.call(method, null, json);
    }
}
