package io.reactorraft.spring.boot.internal.tables;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

/** Finds what a compiler erases from the parameter of a method, and JSON then cannot bring back. */
final class ErasedTypes {
    /** JSON gives these back without being told the class. */
    private static final Set<Class<?>> PLAIN =
            Set.of(Object.class, String.class, Boolean.class, Integer.class, Double.class, List.class, Map.class);

    private ErasedTypes() {}

    /**
     * Whether this is a container such as {@code ArrayList<Paid>}, whose elements would come back as maps. The codec refuses the
     * application's own generic classes, but takes a container for one of plain JSON.
     */
    static boolean losesElements(ResolvableType declared) {
        return declared.toClass().getName().startsWith("java.")
                && !Stream.of(declared.getGenerics()).allMatch(ErasedTypes::isPlain);
    }

    private static boolean isPlain(ResolvableType type) {
        return PLAIN.contains(type.toClass()) && Stream.of(type.getGenerics()).allMatch(ErasedTypes::isPlain);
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
