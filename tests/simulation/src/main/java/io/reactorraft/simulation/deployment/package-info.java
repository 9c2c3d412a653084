/**
 * The simulation of a group that looks after itself: real nodes with a {@code Discovery}, under a controller as Kubernetes has one.
 *
 * <ul>
 *   <li>{@code DeploymentRun} plays one seed. {@code Growth} replaces hundreds of instances, and measures what stays behind.
 *   <li>An {@code Instance} is a process with a node, a {@code Ledger} and a {@code Job}. {@code Clients} write and read.
 *   <li>The {@code Controller} starts and stops instances, and keeps the {@code AddressList}. {@code Faults}, {@code Races} and {@code
 *       Lies} are what goes wrong.
 *   <li>{@code Groups}, {@code Writes}, {@code Holders} and {@code Recovery} check.
 * </ul>
 *
 * <p>All runs on the caller's thread, in virtual time.
 */
@NullMarked
package io.reactorraft.simulation.deployment;

import org.jspecify.annotations.NullMarked;
