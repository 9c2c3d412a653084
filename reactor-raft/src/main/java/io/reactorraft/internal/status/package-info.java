/**
 * What people and meters see of a node.
 *
 * <p><b>Threads.</b> The loop renews the status. Any thread reads it.
 *
 * <p><b>Shows.</b> {@code NodeStatus}, and {@code PeerBroadcaster} for subscribers.
 */
@NullMarked
package io.reactorraft.internal.status;

import org.jspecify.annotations.NullMarked;
