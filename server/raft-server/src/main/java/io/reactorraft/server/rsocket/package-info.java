/**
 * The server's RSocket port, with the same operations and documents as HTTP, and routes in composite metadata. Begin
 * with {@code RSocketApi}, which opens the port, and {@code Routes}. A watcher's demand reaches the store unchanged.
 */
@NullMarked
package io.reactorraft.server.rsocket;

import org.jspecify.annotations.NullMarked;
