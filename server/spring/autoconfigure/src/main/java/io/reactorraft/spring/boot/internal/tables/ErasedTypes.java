package io.reactorraft.spring.boot.internal.tables;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KFunction;
import kotlin.reflect.KParameter;
import kotlin.reflect.full.KCallables;
import kotlin.reflect.jvm.ReflectJvmMapping;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ReflectionUtils;

/** Finds what a compiler erases from the parameter of a method, and JSON then cannot bring back. */
final class ErasedTypes {
    /** JSON gives these back without being told the class. */
    private static final Set<Class<?>> PLAIN =
            Set.of(Object.class, String.class, Boolean.class, Integer.class, Double.class, List.class, Map.class);

    /** With one of these, the JSON or the application names the class. */
    private static final List<String> NAMING_THE_CLASS = List.of(
            "com.fasterxml.jackson.annotation.JsonTypeInfo", "tools.jackson.databind.annotation.JsonDeserialize");

    private ErasedTypes() {}

    /** Whether a part of such a value has a class that only a type argument tells. */
    static boolean losesTypeArgument(ResolvableType declared) {
        Class<?> raw = declared.toClass();
        if (raw.getTypeParameters().length == 0 || namesItsClass(raw, NAMING_THE_CLASS.getLast())) {
            return false;
        }
        ResolvableType erased = ResolvableType.forClass(raw);
        if (Modifier.isAbstract(raw.getModifiers())
                || Collection.class.isAssignableFrom(raw)
                || Map.class.isAssignableFrom(raw)) {
            return differs(declared, erased);
        }
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(raw, fields::add, field -> !Modifier.isStatic(field.getModifiers()));
        return fields.stream()
                .filter(field -> !namesItsClass(field))
                .anyMatch(field ->
                        differs(ResolvableType.forField(field, declared), ResolvableType.forField(field, erased)));
    }

    private static boolean differs(ResolvableType declared, ResolvableType erased) {
        if (declared.isArray() && erased.isArray()) {
            return differs(declared.getComponentType(), erased.getComponentType());
        }
        Class<?> bound = erased.toClass();
        if (declared.toClass() != bound) {
            return !isPlain(declared) && !bound.isSealed() && !namesItsClass(bound);
        }
        // A recursive bound, as in Enum<E extends Enum<E>>, has no end.
        return !(erased.getType() instanceof TypeVariable)
                && IntStream.range(0, declared.getGenerics().length)
                        .anyMatch(i -> differs(declared.getGeneric(i), erased.getGeneric(i)));
    }

    private static boolean isPlain(ResolvableType type) {
        return PLAIN.contains(type.toClass()) && Stream.of(type.getGenerics()).allMatch(ErasedTypes::isPlain);
    }

    private static boolean namesItsClass(AnnotatedElement element) {
        return NAMING_THE_CLASS.stream().anyMatch(annotation -> namesItsClass(element, annotation));
    }

    private static boolean namesItsClass(AnnotatedElement element, String annotation) {
        return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).isPresent(annotation);
    }

    /** Returns the Kotlin value class that the first parameter declares, if the method really takes only its content. */
    static @Nullable Class<?> valueClassOf(Method method) {
        return KotlinDetector.isKotlinReflectPresent() && KotlinDetector.isKotlinType(method.getDeclaringClass())
                ? InKotlin.valueClassOf(method)
                : null;
    }

    /** A class of its own, because most applications have no Kotlin. */
    private static final class InKotlin {
        static @Nullable Class<?> valueClassOf(Method method) {
            KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
            List<KParameter> parameters = function == null ? List.of() : KCallables.getValueParameters(function);
            if (!parameters.isEmpty()
                    && parameters.getFirst().getType().getClassifier() instanceof KClass<?> declared
                    && declared.isValue()) {
                Class<?> valueClass = JvmClassMappingKt.getJavaClass(declared);
                return valueClass == method.getParameterTypes()[0] ? null : valueClass;
            }
            return null;
        }
    }
}
