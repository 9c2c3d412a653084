package io.reactorraft.json.internal.types;

import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the members and annotations of a class, with those that it inherits. Shapes and hashes depend on the order of the results. */
public final class Reflection {
    private Reflection() {}

    /** The class, and then its superclasses. */
    private static Stream<Class<?>> lineage(Class<?> type) {
        return Stream.iterate(type, Objects::nonNull, Class::getSuperclass);
    }

    /** The class and all its supertypes. Interfaces come before the superclass. */
    public static Stream<Class<?>> hierarchy(Class<?> type) {
        return lineage(type)
                .flatMap(each -> Stream.concat(
                        Stream.of(each), Stream.of(each.getInterfaces()).flatMap(Reflection::hierarchy)));
    }

    public static Stream<Field> fields(Class<?> type) {
        return lineage(type).flatMap(each -> Stream.of(each.getDeclaredFields()));
    }

    /** Includes overridden methods. Of the interfaces of a class, only the default methods count. */
    public static Stream<Method> methods(Class<?> type) {
        return (type.isInterface() ? hierarchy(type) : lineage(type))
                .flatMap(each -> Stream.concat(
                        Stream.of(each.getDeclaredMethods()),
                        Stream.of(each.getInterfaces())
                                .flatMap(face -> Stream.of(face.getMethods()))
                                .filter(Method::isDefault)));
    }

    /** Finds an annotation of the class or a supertype. */
    public static <A extends Annotation> @Nullable A annotation(Class<?> type, Class<A> wanted) {
        return first(hierarchy(type).toList(), wanted);
    }

    /** Finds an annotation of the method or of one that it overrides. */
    public static <A extends Annotation> @Nullable A annotation(Method method, Class<A> wanted) {
        return first(
                hierarchy(method.getDeclaringClass())
                        .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                        .filter(each -> each.getName().equals(method.getName())
                                && List.of(each.getParameterTypes()).equals(List.of(method.getParameterTypes())))
                        .toList(),
                wanted);
    }

    public static boolean isMarked(AnnotatedElement element, Class<? extends Annotation> mark) {
        return first(List.of(element), mark) != null;
    }

    /** An annotation of an annotation counts too, as for Jackson's bundles and the annotations of the starter. */
    private static <A extends Annotation> @Nullable A first(
            List<? extends AnnotatedElement> elements, Class<A> wanted) {
        List<AnnotatedElement> all = new ArrayList<>(elements);
        for (int i = 0; i < all.size(); i++) {
            for (Annotation each : all.get(i).getDeclaredAnnotations()) {
                if (wanted.isInstance(each)) {
                    return wanted.cast(each);
                }
                if (!all.contains(each.annotationType())) {
                    all.add(each.annotationType());
                }
            }
        }
        return null;
    }

    /** Null if there is no annotation, or it has no such attribute. */
    public static @Nullable Object attribute(@Nullable Annotation annotation, String name) {
        return Stream.ofNullable(annotation)
                .flatMap(each -> Stream.of(each.annotationType().getDeclaredMethods()))
                .filter(attribute -> attribute.getName().equals(name))
                .findFirst()
                .map(attribute -> call(attribute, annotation))
                .orElse(null);
    }

    /** Throws the method's own exception, if that is unchecked. */
    public static @Nullable Object call(Method method, @Nullable Object target, Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException failed) {
            switch (failed.getCause()) {
                case RuntimeException unchecked -> throw unchecked;
                case Error error -> throw error;
                case null, default -> throw new IllegalStateException(method + " has failed", failed.getCause());
            }
        } catch (IllegalAccessException closed) {
            throw new IllegalStateException("open the package of " + method + " to this module", closed);
        }
    }

    /** The field must be accessible. */
    public static @Nullable Object valueOf(Field field, @Nullable Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException closed) {
            throw new IllegalStateException("open the package of " + field + " to this module", closed);
        }
    }

    /** The class of a type. A variable or a wildcard stands for its bound. */
    public static Class<?> classOf(Type type) {
        return switch (type) {
            case ParameterizedType generic -> classOf(generic.getRawType());
            case GenericArrayType array ->
                classOf(array.getGenericComponentType()).arrayType();
            case TypeVariable<?> variable -> classOf(variable.getBounds()[0]);
            case WildcardType any ->
                classOf(any.getLowerBounds().length > 0 ? any.getLowerBounds()[0] : any.getUpperBounds()[0]);
            default -> (Class<?>) type;
        };
    }

    public static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    public static String setterOf(String property) {
        return property.isEmpty() ? "set" : "set" + Character.toUpperCase(property.charAt(0)) + property.substring(1);
    }
}
