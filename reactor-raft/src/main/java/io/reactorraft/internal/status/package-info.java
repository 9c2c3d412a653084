/**
 * The status and the gauges of a node. Begin with {@code NodeStatus}. {@code PeerBroadcaster} reports the members to
 * subscribers.
 *
 * <p><b>Threads.</b> The loop renews the status. Any thread reads it.
 */
@NullMarked
package io.reactorraft.internal.status;

import org.jspecify.annotations.NullMarked;
