/**
 * Simulates what the runtime does with state machines: commands that fail, {@code skip}, parts, and a group's first state machine.
 *
 * <pre>
 *   ReplicaRun     one seed: the upgrades, the faults between them, and the end
 *   Faults         one fault at a time
 *   Clients        propose and read
 *   Subscribers    follow the committed commands on any member; StreamOracle judges what they are told
 *   ForcedCluster  ends some runs with a new history
 *   Operator       reads alarms, and does what the manual says: skip, restart, replace
 *   Group          the members, each a Replica whose state machines are Ledgers
 *   Oracle         compares all states, results and reads with the CommittedLog
 *
 *   With state on disk (Mode):
 *   DiskLedger     a Ledger in a store, which reports calls that the contract forbids
 *   StoreTraps     crashes at each CrashPoint, and I/O errors
 *   SnapshotMarks  judges thin and full snapshots
 *   StoreChores    changes the kind of a member's state machine, and mixes up its files
 *   StoreEnding    no copy of the state stays, and a restart applies nothing again
 * </pre>
 */
@NullMarked
package io.reactorraft.simulation.replicas;

import org.jspecify.annotations.NullMarked;
