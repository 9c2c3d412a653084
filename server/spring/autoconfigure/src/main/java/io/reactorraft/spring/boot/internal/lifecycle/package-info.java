/**
 * The events of leadership, and the shutdown, for a node and a client alike.
 *
 * <p>Begin with {@code Shutdown}, which reports that the shutdown has begun. {@code Leaving} gives leaderships up,
 * {@code DestructionOrder} destroys the other beans, and {@code NodeShutdown} stops the node or the client.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.lifecycle;

import org.jspecify.annotations.NullMarked;
