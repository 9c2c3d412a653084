package io.reactorraft.spring.boot.internal.form;

/** Makes the exception that fails the start for a wrong property. Its class is public, and lies above these packages. */
@FunctionalInterface
public interface Refusals {
    /** The reason says what is wrong, and the action says what to do. */
    RuntimeException of(String property, String reason, String action);
}
