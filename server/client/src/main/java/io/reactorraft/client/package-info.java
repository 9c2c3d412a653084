/**
 * A reactive client of {@code raft-server}, over RSocket. Begin with {@link io.reactorraft.client.RaftClient}.
 * {@code WiredClient} assembles the components in {@code internal}.
 *
 * <p>Each client uses one Netty thread, {@code raft-client-…}, for its socket and its timers.
 * Subscribers run on {@code raft-callback}.
 *
 * <h2>The packages of this module</h2>
 *
 * <p>Each package uses only the packages that are listed after it.
 *
 * <ul>
 * <li>This package's wiring: {@code RaftClient}, {@code RaftClientBuilder} and {@code WiredClient}.
 * <li>{@code internal.coordination}: the servers as the backend of locks, jobs and maps.
 * <li>{@code internal.keys}: keys, transactions, numbered writes, and watches that resume.
 * <li>{@code internal.calls}: limits, retries and timeouts, and whether an outcome is known.
 * <li>{@code internal.servers}: when to fail over, and which server to choose.
 * <li>{@code internal.connection}: one connection, with TLS and the token.
 * <li>This package's API: {@code Keys} and its results.
 * </ul>
 */
@NullMarked
package io.reactorraft.client;

import org.jspecify.annotations.NullMarked;
