package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.JsonTypes.Reading;
import io.reactorraft.json.internal.types.Reflection;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the uses of Kotlin's value classes that Jackson writes, and cannot read back. */
final class ValueClasses {
    /** Kotlin ends the getter of a value class with a hyphen and a hash. Jackson's module for Kotlin removes both. */
    private static final Pattern MANGLED = Pattern.compile("(\\w+)-[-\\w]{7}" + JsonTypes.DERIVED);

    private ValueClasses() {}

    static boolean isOfKotlin(Class<?> type) {
        return Stream.of(type.getDeclaredAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
    }

    /** Whether this is a value class, and Jackson's module for Kotlin decides how it is read. */
    static boolean isUnboxed(Reading reading) {
        Class<?> type = reading.self().base();
        return reading.reader().getName().startsWith("tools.jackson.module.kotlin.")
                && Reflection.methods(type).anyMatch(method -> method.getName().equals("unbox-impl"))
                && Reflection.methods(type).noneMatch(method -> method.isAnnotationPresent(JsonCreator.class))
                && !JsonTypes.isOfPlatform(type);
    }

    /** Returns why values of the class do not come back, and the cure. Returns null if there is no such reason. */
    static @Nullable String obstacle(Reading reading, JsonTypes types) {
        Class<?> type = reading.self().base();
        if (isUnboxed(reading)) {
            return StoredClasses.fields(type).stream().allMatch(field -> survivesErasure(field, types))
                    ? null
                    : "is the value class " + type.getName()
                            + ", whose content Jackson reads without its type arguments. Make it a"
                            + " data class without type parameters. If it holds only what JSON gives back, confirm that with"
                            + " @JsonDeserialize on the class";
        }
        boolean isMangled = isOfKotlin(type)
                && reading.properties().stream()
                        .map(property -> MANGLED.matcher(property.name()))
                        .anyMatch(name -> name.matches() && StoredClasses.hasField(type, name.group(1)));
        return isMangled
                ? "has a property of a value class, which Jackson cannot read. Add the dependency jackson-module-kotlin"
                : null;
    }

    private static boolean survivesErasure(Field field, JsonTypes types) {
        Type content = field.getGenericType();
        if (content instanceof TypeVariable<?>) {
            return field.getType() != Object.class;
        }
        // A class of the application may have a type parameter that none of its properties uses.
        return !JsonTypes.isOfPlatform(field.getType())
                || types.parameters(content).stream().allMatch(each -> ErasedTypes.isPlain(each, types));
    }
}
