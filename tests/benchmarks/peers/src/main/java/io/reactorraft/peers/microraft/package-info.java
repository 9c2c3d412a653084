/** MicroRaft with its SQLite store. It has no transport and no codec, so these are ours. */
@NullMarked
package io.reactorraft.peers.microraft;

import org.jspecify.annotations.NullMarked;
