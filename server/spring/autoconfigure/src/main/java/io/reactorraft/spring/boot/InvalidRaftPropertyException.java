package io.reactorraft.spring.boot;

import org.jspecify.annotations.Nullable;

/** A property under {@code reactor-raft} is missing or cannot be used. */
public final class InvalidRaftPropertyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String property;
    private final String action;

    /** The reason says what is wrong, and the action says what to do. */
    public InvalidRaftPropertyException(String property, String reason, String action, @Nullable Throwable cause) {
        super(property + ": " + reason, cause);
        this.property = property;
        this.action = action;
    }

    /** The same without a cause. */
    public static InvalidRaftPropertyException of(String property, String reason, String action) {
        return new InvalidRaftPropertyException(property, reason, action, null);
    }

    /** The name of the property, for instance {@code reactor-raft.members}. */
    public String property() {
        return property;
    }

    /** What to do about it. */
    public String action() {
        return action;
    }
}
