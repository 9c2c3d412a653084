/**
 * Chooses the server that the client uses. Begin with {@code Connections}, which stays connected to a server that
 * works. {@code ServerSelector} finds the next server, and {@code OwnCluster} refuses a server of another cluster.
 */
@NullMarked
package io.reactorraft.client.internal.servers;

import org.jspecify.annotations.NullMarked;
