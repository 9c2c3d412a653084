/**
 * Support for the connections: event loops, addresses and host names, file descriptors, backoff, and the detection of ended peers.
 *
 * <p>Start reading at {@code Loops}, which owns the transport's threads. The other classes are values or run on these threads.
 */
@NullMarked
package io.reactorraft.rsocket.internal.network;

import org.jspecify.annotations.NullMarked;
