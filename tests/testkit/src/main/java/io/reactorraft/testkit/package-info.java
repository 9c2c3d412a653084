/**
 * Fixtures and contracts for those who build on Reactor Raft.
 *
 * <p>An application's tests begin with {@code TestRaft}, and a simulation of its state machine with {@code SimulatedCluster}.
 * {@code LinearizabilityChecker} judges a {@code History}.
 *
 * <p>A store or a transport of your own is tested by {@code LogStoreContract}, {@code SnapshotStoreContract} or
 * {@code TransportContract}. {@code InMemoryDisk} and {@code InMemoryNetwork} stand in for the real ones.
 */
@NullMarked
package io.reactorraft.testkit;

import org.jspecify.annotations.NullMarked;
