package io.reactorraft.spi.internal;

/** Marks a state machine of this project. Its codec is quick and runs no code of the application, so an event loop may call it. */
public interface BuiltIn {}
