package io.reactorraft.spring.boot;

import org.jspecify.annotations.Nullable;

/** A property under {@code reactor-raft} is missing or cannot be used. */
public final class InvalidRaftPropertyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String property;
    private final String action;

    /** Creates an exception whose reason describes the problem and whose action describes the fix. */
    public InvalidRaftPropertyException(String property, String reason, String action, @Nullable Throwable cause) {
        super(property + ": " + reason, cause);
        this.property = property;
        this.action = action;
    }

    /** Creates an exception without a cause. */
    public static InvalidRaftPropertyException of(String property, String reason, String action) {
        return new InvalidRaftPropertyException(property, reason, action, null);
    }

    /** Returns the name of the property, for example {@code reactor-raft.members}. */
    public String property() {
        return property;
    }

    /** Returns instructions for fixing the problem. */
    public String action() {
        return action;
    }
}
