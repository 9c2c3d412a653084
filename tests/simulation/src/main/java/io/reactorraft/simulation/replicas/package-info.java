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
 *
 * <p>Replicas must never diverge. Subscribers resume their streams on random members. Each stream must contain exactly
 * the commands that were passed to {@code apply}, and may report a gap only for a documented cause. While all members
 * run the same code, none may raise {@code OUTCOME_DIFFERS} or {@code STATE_DIFFERS}, even briefly.
 *
 * <p>With {@code --on-disk}, most members have a store of two real files. A crash loses the store's uncommitted
 * changes, whereas a restore writes directly to the files. Processes crash at each {@code CrashPoint} around commits,
 * restores and snapshots, calls to the store fail, and members start with the wrong files.
 *
 * <p>With {@code --wrong}, {@code WrongRun} restarts one member, the <em>canary</em>, with changed code under the same
 * version. Once the faults have ended, a differing outcome must be reported within 3 s, and a differing hash within two
 * minutes. A member may halt only because of a real difference, and no two check entries may contradict each other. Two
 * kinds of differences need not be reported:
 *
 * <ul>
 *   <li>The leader that responded to the client did not write the outcome to the log, and a later leader only replayed
 *       the command at startup or received its effect in a snapshot. That leader does not know which outcome the client
 *       received.
 *   <li>A restarted member could not reset its state machine before it replayed the log, because it had neither a
 *       snapshot nor a copy of its first state. The state machine's own files may already contain the command's effect,
 *       so a different outcome proves no bug.
 * </ul>
 *
 * <p>The operator then restarts each halted member with the code of the leader whose outcomes are in the log, and
 * replaces a member that halts again. If leaders with different code have written the log, a replacement would halt
 * too, so the leader first takes a snapshot with {@code keepEntries} 0. After a rollback of the canary, all snapshots
 * may contain an outcome that differs from the log's. The operator then disables {@code haltOnOtherOutcome} on one
 * member. The group must become available again and keep every acknowledged write, with two exceptions:
 *
 * <ul>
 *   <li>A member responds from its own state before it receives the leader's check entry. So it may acknowledge a
 *       command that the rest of the group rejects.
 *   <li>A member with {@code haltOnOtherOutcome} disabled is missing the effects of the commands that it has rejected.
 * </ul>
 */
@NullMarked
package io.reactorraft.simulation.replicas;

import org.jspecify.annotations.NullMarked;
