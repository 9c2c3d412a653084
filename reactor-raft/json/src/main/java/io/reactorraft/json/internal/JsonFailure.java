package io.reactorraft.json.internal;

import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;

/** Jackson cannot write or read a value. The message may quote data. */
final class JsonFailure extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final String path;
    private final boolean isLimit;
    private final String cure;

    /**
     * Creates the failure.
     *
     * @param path the properties that lead to the place, without the keys of maps
     * @param isLimit whether a limit of the parser caused it
     */
    JsonFailure(String message, String path, boolean isLimit, @Nullable Throwable cause) {
        this(message, "", path, isLimit, cause);
    }

    /** Refuses stored JSON. The cure is for a developer, and does not apply to an operator's input. */
    JsonFailure(String reason, String cure) {
        this(reason, ". " + cure, "", false, null);
    }

    private JsonFailure(String reason, String cure, String path, boolean isLimit, @Nullable Throwable cause) {
        super(reason + cure, cause);
        this.cure = cure;
        this.path = path;
        this.isLimit = isLimit;
    }

    /** {@code verb} is "read" or "written". */
    JsonFailure(String verb, JacksonException cause) {
        this(
                "cannot be " + verb + " as JSON: " + cause.getMessage(),
                cause.getPath().stream().map(JsonFailure::step).collect(Collectors.joining()),
                causes(cause).anyMatch(StreamConstraintsException.class::isInstance),
                cause);
    }

    String path() {
        return path;
    }

    boolean isLimit() {
        return isLimit;
    }

    /** The message of the innermost cause, without a cure. */
    String reason() {
        Throwable root = root();
        String message =
                Objects.requireNonNullElse(root.getMessage(), root.getClass().getName());
        return switch (root) {
            case JsonFailure own -> message.substring(0, message.length() - own.cure.length());
            case JacksonException ofJackson -> ofJackson.getOriginalMessage();
            default -> message;
        };
    }

    /** The innermost cause, or this failure if it has none. */
    Throwable root() {
        return causes(this).toList().getLast();
    }

    private static Stream<Throwable> causes(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause);
    }

    private static String step(JacksonException.Reference step) {
        boolean isMap = step.from() instanceof Map<?, ?>
                || (step.from() instanceof Class<?> type && Map.class.isAssignableFrom(type));
        return step.getPropertyName() == null || isMap ? "[]" : "." + step.getPropertyName();
    }
}
