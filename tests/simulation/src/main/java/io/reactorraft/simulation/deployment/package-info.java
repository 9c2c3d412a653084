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
 *   <li>{@code TablesRun} plays one seed of the tables, with that store or with fixed members. Its processes are
 *       {@code TablesInstance}s, and {@code Strains} says what they do beside their workload.
 * </ul>
 *
 * <p>All runs on the caller's thread, in virtual time.
 *
 * <p>{@code deployment} runs 1 to 50 instances, whose address lists may be as outdated as the assumptions of discovery
 * allow. The group must have a leader and the right members and voters 20 s after a planned change, and 60 s plus
 * {@code settle} after the last fault. Both deadlines start when every address list is up to date. Where the list omits
 * running instances, two groups may run at once. Even so, no fencing token and no term may repeat, and the newer group
 * must survive. A stream must detect that its instance has changed groups. Within one group, a watch must never emit an
 * older state after a newer one, and must end with the latest state.
 *
 * <p>With {@code --canary}, 2 to 5 instances run, mostly with a database. The operator restarts the halted instances
 * first, stops the canary first, stops all instances, or kills the canary. Writes must survive as in the package
 * {@code replicas}, with one more exception. The canary may be the only member that still applies commands. If it is
 * killed, the next group replays the stored commands with other code, which may reject them. Without a database, those
 * writes are lost.
 *
 * <p>With {@code --store}, 1 to 7 instances share a store that is slow, is unavailable, loses responses and applies
 * writes late. Clocks drift by up to 3 %. Each new group must have every write that a caller or a state machine has
 * seen.
 *
 * <p>With {@code --failover}, the replica in either zone may be the first to win the tie-break. The standby serves
 * reads before its promotion, and a proxy delays writes. If the failover takes longer than the tie-break window, only
 * one voter can win, so no term, fencing token or position in a stream may be issued twice. After a shorter failover,
 * both voters may have won. After any failover, the losing replica must rejoin, and lost writes must be saved to a
 * file.
 */
@NullMarked
package io.reactorraft.simulation.deployment;

import org.jspecify.annotations.NullMarked;
