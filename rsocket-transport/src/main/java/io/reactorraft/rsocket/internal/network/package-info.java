/**
 * Support for the connections: event loops, addresses and host names, file descriptors, backoff, and the detection of ended peers.
 *
 * <p>Start reading at {@code Loops}, which owns the transport's threads. The other classes are values or run on these threads.
 *
 * <h2>DNS lookups</h2>
 *
 * <ul>
 * <li>A name that does not exist gives an empty list. The lookup fails if the DNS server fails, or if a truncated
 *     response cannot be fetched in full over TCP.
 * <li>A search domain that returns an error is skipped, unless the name was found in that domain before. If no later
 *     search domain has the name, the lookup fails.
 * <li>DNS is not queried if the hosts file maps the name to a loopback address, or to several addresses that do not all
 *     belong to this machine. Otherwise the entry may only be the container's own host name, so DNS is queried too.
 * <li>After a DNS server fails, lookups use the next server, until that server also fails or does not know the name.
 * <li>IPv6 addresses are used only if the name has no IPv4 address, so that each instance is listed once.
 * </ul>
 */
@NullMarked
package io.reactorraft.rsocket.internal.network;

import org.jspecify.annotations.NullMarked;
