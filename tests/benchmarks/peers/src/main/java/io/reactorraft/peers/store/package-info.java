/** Keys and values in RocksDB, as the state of Reactor Raft and of SOFAJRaft. */
@NullMarked
package io.reactorraft.peers.store;

import org.jspecify.annotations.NullMarked;
