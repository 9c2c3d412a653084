/**
 * The key-value store that the server replicates: a deterministic state machine over an immutable sorted tree.
 *
 * <p><b>Not for applications.</b> What is public here serves {@code raft-server} and the shared map, and may change with any release.
 * Applications use {@link io.reactorraft.coordination.SharedMap}.
 *
 * <p>Knows nothing of HTTP. Commands, results and snapshots are the messages of {@code kv.proto}; nothing mirrors them.
 */
@NullMarked
package io.reactorraft.coordination.store;

import org.jspecify.annotations.NullMarked;
