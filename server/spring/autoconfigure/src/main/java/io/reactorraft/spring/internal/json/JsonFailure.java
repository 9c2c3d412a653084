package io.reactorraft.spring.internal.json;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Jackson cannot write or read a value. The message may quote data. */
public final class JsonFailure extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final String path;
    private final boolean isLimit;

    /**
     * Creates the failure.
     *
     * @param path the properties that lead to the place, without the keys of maps
     * @param isLimit whether a limit of the parser caused it
     */
    public JsonFailure(String message, String path, boolean isLimit, @Nullable Throwable cause) {
        super(message, cause);
        this.path = path;
        this.isLimit = isLimit;
    }

    public String path() {
        return path;
    }

    public boolean isLimit() {
        return isLimit;
    }

    /** One step of a path, by what Jackson tells of it. */
    public static String step(@Nullable Object owner, @Nullable String property) {
        boolean isMap =
                owner instanceof Map<?, ?> || (owner instanceof Class<?> type && Map.class.isAssignableFrom(type));
        return property == null || isMap ? "[]" : "." + property;
    }
}
