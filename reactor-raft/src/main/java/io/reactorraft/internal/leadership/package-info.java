/**
 * Who leads and who is told: the hot sink of leadership, leader-only work, handovers, and whether this node is fit to lead.
 *
 * <p><b>Threads.</b> The loop decides. Subscribers are told on the signal thread.
 *
 * <p><b>Shows.</b> {@code LeadershipBroadcaster} and {@code LeaderWork} to the API. {@code LeadershipHandover}, {@code
 * NodeFitness} and {@code LostLeader} to the loop.
 */
@NullMarked
package io.reactorraft.internal.leadership;

import org.jspecify.annotations.NullMarked;
