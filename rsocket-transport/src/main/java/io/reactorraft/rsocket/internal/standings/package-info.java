/**
 * Keeps the cost of a greeting or a probe small when a thousand groups share a connection. Begin with {@code Introduction}, which finds
 * a group's standing in a greeting. {@code OwnStandings} knows which standings have changed since a peer last asked.
 */
@NullMarked
package io.reactorraft.rsocket.internal.standings;

import org.jspecify.annotations.NullMarked;
