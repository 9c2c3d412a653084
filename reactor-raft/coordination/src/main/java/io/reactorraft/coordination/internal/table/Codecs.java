package io.reactorraft.coordination.internal.table;

import io.reactorraft.Codec;
import io.reactorraft.coordination.table.StoredName;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The application's codec for each class. Thread-safe. */
final class Codecs {

    private static final Pattern NAME = Pattern.compile("\\S{1,128}");

    private final Function<Class<?>, Codec<?>> source;
    private final Map<Class<?>, Codec<?>> known = new ConcurrentHashMap<>();

    Codecs(Function<Class<?>, Codec<?>> source) {
        this.source = source;
    }

    @SuppressWarnings("unchecked") // the source answers for that class
    <T> Codec<T> of(Class<T> type) {
        return (Codec<T>) ofAny(type);
    }

    /** Returns a codec that takes only values of this class. */
    @SuppressWarnings("unchecked")
    Codec<Object> ofAny(Class<?> type) {
        Codec<?> codec = known.get(type);
        if (codec == null) {
            codec = source.apply(type); // outside the map's lock, since it may take a while
            known.putIfAbsent(type, codec);
        }
        return (Codec<Object>) codec;
    }

    /** Returns the {@link StoredName} of a class. */
    static String nameOf(Class<?> type) {
        StoredName declared = type.getAnnotation(StoredName.class);
        if (declared != null && !NAME.matcher(declared.value()).matches()) {
            throw new IllegalArgumentException("the @StoredName of " + type.getName()
                    + " has 1 to 128 characters and no blank, got '" + declared.value() + "'");
        }
        return declared == null ? type.getSimpleName() : declared.value();
    }

    /** An enum constant may have a class of its own. */
    static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }
}
