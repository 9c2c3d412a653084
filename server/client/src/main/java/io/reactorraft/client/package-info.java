/**
 * A reactive client of {@code raft-server}, over RSocket. Begin with {@link io.reactorraft.client.RaftClient}. {@code WiredClient}
 * puts the parts below {@code internal} together.
 *
 * <p>Each client stays on one thread of Netty, {@code raft-client-…}, which carries its socket and its timers. Subscribers run on
 * {@code raft-callback}.
 */
@NullMarked
package io.reactorraft.client;

import org.jspecify.annotations.NullMarked;
