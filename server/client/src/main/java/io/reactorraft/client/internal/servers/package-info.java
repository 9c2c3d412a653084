/**
 * Which server the client uses. {@code Connections} keeps one that works, {@code ServerSelector} finds the next, and
 * {@code OwnCluster} refuses a server of another cluster.
 */
@NullMarked
package io.reactorraft.client.internal.servers;

import org.jspecify.annotations.NullMarked;
