/**
 * Test fixtures and contract tests for code that uses or extends Reactor Raft.
 *
 * <p>An application's tests begin with {@code TestRaft}, and a simulation of its state machine with
 * {@code SimulatedCluster}. {@code LinearizabilityChecker} checks a history.
 *
 * <p>A store or a transport of your own is tested by {@code LogStoreContract}, {@code SnapshotStoreContract} or
 * {@code TransportContract}.
 *
 * <h2>The packages of this module</h2>
 *
 * <p>Each package uses only the packages that are listed after it.
 *
 * <ul>
 * <li>{@code internal.processes}: simulated processes and hosts, which dial each other.
 * <li>{@code internal.cores}: the simulation of the Raft core without the runtime.
 * <li>{@code internal.cluster}: the simulation of whole nodes, with clients and an operator.
 * <li>{@code internal.faults}: the choice of faults.
 * <li>{@code internal.world}: virtual time, randomness, the network, disks, and the safety checks.
 * <li>{@code internal.fixtures}, {@code internal.history} and {@code internal.memory}: fixtures, recorded calls, and stores in memory.
 * </ul>
 */
@NullMarked
package io.reactorraft.testkit;

import org.jspecify.annotations.NullMarked;
