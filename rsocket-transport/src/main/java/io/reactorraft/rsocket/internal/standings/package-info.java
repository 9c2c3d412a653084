/**
 * Keeps handshakes and probes cheap when a thousand groups share a connection. A {@code Standing} is the status of one group on one member.
 * {@code Introduction} indexes the statuses in a handshake, and {@code OwnStandings} tracks their changes for probes.
 */
@NullMarked
package io.reactorraft.rsocket.internal.standings;

import org.jspecify.annotations.NullMarked;
