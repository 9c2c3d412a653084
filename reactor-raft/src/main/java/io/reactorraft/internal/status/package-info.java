/**
 * The status and the gauges of a node. Begin with {@code NodeStatus}. {@code StatusStream} reports its changes to
 * subscribers.
 *
 * <p><b>Threads.</b> The loop renews the status. Any thread reads it.
 */
@NullMarked
package io.reactorraft.internal.status;

import org.jspecify.annotations.NullMarked;
