/**
 * Raft consensus for Project Reactor: the API. Start at {@link io.reactorraft.RaftNode}.
 *
 * <p>The runtime lies below {@code io.reactorraft.internal}, and may change with any release. {@link io.reactorraft.RaftNodeBuilder}
 * is the door to it.
 */
@NullMarked
package io.reactorraft;

import org.jspecify.annotations.NullMarked;
