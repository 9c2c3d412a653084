/**
 * The server's HTTP port, on Reactor Netty. Begin with {@code HttpApi}, which opens the port. {@code Router} checks the
 * host, the token and the role, finds the route, and turns every failure into a problem document. A route returns an
 * {@code Answer} or fails with a {@code Problem}.
 *
 * <p>Everything runs on a few event loops named {@code raft-http} and on the node's signal thread. Nothing blocks.
 */
@NullMarked
package io.reactorraft.server.http;

import org.jspecify.annotations.NullMarked;
