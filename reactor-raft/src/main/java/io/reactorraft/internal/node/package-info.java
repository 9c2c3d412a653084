/**
 * The wiring: the node behind the API, its start and its stop, what it takes from peers, and what happens in each turn of the
 * loop.
 *
 * <p><b>Threads.</b> The API is called on any thread. The classes of a turn run on the loop.
 *
 * <p><b>Shows.</b> {@code NodeFactory} to the builder.
 */
@NullMarked
package io.reactorraft.internal.node;

import org.jspecify.annotations.NullMarked;
