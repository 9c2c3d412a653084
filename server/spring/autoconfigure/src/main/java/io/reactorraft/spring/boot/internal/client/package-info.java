/**
 * An application without a node, as a client of {@code raft-server}. {@code ClientProperties} become a client in
 * {@code ClientAssembly}, and {@code ClientRunner} reports its health and closes it. {@code ApplicationLeadership}
 * stands in for the leadership of a node. Begin with {@code ClientAssembly}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.client;

import org.jspecify.annotations.NullMarked;
