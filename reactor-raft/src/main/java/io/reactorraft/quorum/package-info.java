/**
 * Pure arithmetic of quorums: what a majority, or two majorities at once, have voted for and acknowledged (§5, §6).
 *
 * <p>The design is that of etcd-io/raft (Apache-2.0), with names instead of numbers for members. See {@code META-INF/NOTICE}.
 */
@NullMarked
package io.reactorraft.quorum;

import org.jspecify.annotations.NullMarked;
