package io.reactorraft.coordination.internal.backend;

/**
 * Marks a coordination that this library has made. Its class is hidden, so a framework may put a proxy of the public interfaces in its
 * place. A mock, or a class of the application, may be injected by its own type.
 */
public interface OnBackend {}
