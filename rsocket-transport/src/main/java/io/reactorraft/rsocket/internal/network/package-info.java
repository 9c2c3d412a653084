/**
 * The machine around the connections: event loops, addresses and host names, file handles, and the pause between two
 * dials.
 *
 * <p>Begin with {@code Loops}, which owns the threads of the transport. The other classes are values or are used on
 * these threads.
 */
@NullMarked
package io.reactorraft.rsocket.internal.network;

import org.jspecify.annotations.NullMarked;
