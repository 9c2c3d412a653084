package io.reactorraft.spring;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Jackson cannot write or read a value. The message may quote data. */
final class JsonFailure extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final String path;
    private final boolean isLimit;

    /**
     * Creates the failure.
     *
     * @param path the properties that lead to the place, without the keys of maps
     * @param isLimit whether a limit of the parser caused it
     */
    JsonFailure(String message, String path, boolean isLimit, @Nullable Throwable cause) {
        super(message, cause);
        this.path = path;
        this.isLimit = isLimit;
    }

    String path() {
        return path;
    }

    boolean isLimit() {
        return isLimit;
    }

    /** One step of a path, by what Jackson tells of it. */
    static String step(@Nullable Object owner, @Nullable String property) {
        boolean isMap =
                owner instanceof Map<?, ?> || (owner instanceof Class<?> type && Map.class.isAssignableFrom(type));
        return property == null || isMap ? "[]" : "." + property;
    }
}
