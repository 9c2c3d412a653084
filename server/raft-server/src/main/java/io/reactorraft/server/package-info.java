/**
 * The standalone server: a replicated key-value store with locks, over HTTP and RSocket. It is a program, so no type here or below
 * is API. {@code RaftServer} starts the command line, and {@code member} has the running server.
 */
@NullMarked
package io.reactorraft.server;

import org.jspecify.annotations.NullMarked;
