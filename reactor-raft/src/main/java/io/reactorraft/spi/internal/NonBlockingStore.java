package io.reactorraft.spi.internal;

/** Marks a {@code GroupStore} of this project. A node calls it on its timer threads, which saves each write a change of threads. */
public interface NonBlockingStore {}
