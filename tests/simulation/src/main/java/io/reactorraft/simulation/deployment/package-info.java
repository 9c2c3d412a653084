/**
 * The simulation of a group that looks after itself: real nodes with a {@code Discovery}, under a controller as Kubernetes has one.
 *
 * <ul>
 *   <li>{@code DeploymentRun} plays one seed. {@code Growth} replaces hundreds of instances, and measures what stays behind.
 *   <li>An {@code Instance} is a process with a node, a {@code Ledger} and a {@code Job}. {@code Clients} write and read.
 *   <li>The {@code Controller} starts and stops instances, and keeps the {@code AddressList}. {@code Faults}, {@code Races} and {@code
 *       Lies} are what goes wrong.
 *   <li>{@code Groups}, {@code Writes}, {@code Subscribers}, {@code Watchers}, {@code Holders} and {@code Recovery} check.
 *   <li>{@code StoreRun} plays one seed of instances that meet in a {@code SimulatedStore}, with the parts above in a {@code StoreScene}.
 *       {@code StoreSteps}, {@code StoreTimes}, {@code StoreRaces}, {@code StateRaces} and {@code StoreMishaps} are what happens there.
 *       {@code StoredRecords}, {@code Succession} and {@code Firings} check.
 *   <li>{@code FailoverRun} plays one seed in which that store fails over to a standby. {@code Failover} is what happens, and
 *       {@code FailoverChecks} checks.
 *   <li>{@code TablesRun} plays one seed of the tables, with that store or with fixed members.
 * </ul>
 *
 * <p>All runs on the caller's thread, in virtual time.
 */
@NullMarked
package io.reactorraft.simulation.deployment;

import org.jspecify.annotations.NullMarked;
