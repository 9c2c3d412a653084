package io.reactorraft.json.internal;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.reactorraft.json.internal.types.JsonTypes;
import io.reactorraft.json.internal.types.Reflection;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A class that wraps one value, such as {@code record GuestId(UUID value)}. As the key of a map, it is stored as that value. Jackson would
 * write its {@code toString()}.
 */
record TypedId(Field field, Constructor<?> constructor) {

    /** Null if the class has another form, or says itself how it is written as a key or read from one. */
    static @Nullable TypedId of(Class<?> type) {
        List<Field> fields = type.isEnum() ? List.of() : StoredClasses.fields(type);
        if (fields.size() != 1 || Modifier.isAbstract(type.getModifiers())) {
            return null;
        }
        Field field = fields.getFirst();
        Constructor<?> constructor = field.getType().isEnum() || JsonTypes.isOfPlatform(field.getType())
                ? Stream.of(type.getDeclaredConstructors())
                        .filter(each -> List.of(each.getParameterTypes()).equals(List.of(field.getType())))
                        .findFirst()
                        .orElse(null)
                : null;
        boolean parsesText = StoredClasses.members(type).anyMatch(member -> parsesText(member, constructor));
        return constructor == null || parsesText || !constructor.trySetAccessible()
                ? null
                : new TypedId(field, constructor);
    }

    /** Whether Jackson reads a key with this member, instead of the constructor for the wrapped value. */
    private static boolean parsesText(AnnotatedElement member, @Nullable Constructor<?> wrapping) {
        if (wrapping == null
                || member.equals(wrapping)
                || !(member instanceof Executable code)
                || !List.of(code.getParameterTypes()).equals(List.of(String.class))) {
            return false;
        }
        return code.isAnnotationPresent(JsonCreator.class)
                || (wrapping.getParameterTypes()[0] != String.class
                        && (code instanceof Constructor<?> || code.getName().matches("valueOf|fromString")));
    }

    Class<?> valueType() {
        return Reflection.boxed(field.getType());
    }

    Object unwrap(Object id) {
        return Objects.requireNonNull(Reflection.valueOf(field, id), "an id without a value cannot be a key");
    }

    Object wrap(Object value) {
        try {
            return constructor.newInstance(value);
        } catch (ReflectiveOperationException refused) {
            throw new IllegalArgumentException(constructor.getName() + " refuses a stored key", refused);
        }
    }
}
