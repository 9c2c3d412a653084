/**
 * Simulates how members of hosts catch up: several groups share one log, one disk, one transport and the places for snapshots.
 *
 * <pre>
 *   HostRun    one seed: absences, replaced machines and returning shards, each followed by a recovery
 *   Operator   does what the manual says in order to replace a machine or a shard
 *   Mishaps    crashes, cuts, changes of leader and full disks, each at one Step
 *   Rules      the checks of a catch-up
 *   Scene      the hosts and the groups
 *   Group      a client, and the checks of states, acknowledgements, votes and leaders
 *   Host       a machine, whose process has a Shard for each of its groups
 *   Shard      a node with a Chain as its state machine, or with a ChainStore
 *   Disk       what takes room on a host; DiskLog and DiskSnapshots answer from it
 *   Wire       the transport; a Transfer carries one snapshot, buffer by buffer
 * </pre>
 *
 * <p>Everything runs on one thread.
 *
 * <p>Three or four hosts with disks of 100 MiB run four groups, of which three have a store on disk and one of these is
 * busy. Senders and receivers crash at each step of a snapshot transfer, and hosts at each step of a rejoin. No
 * acknowledged write may be lost, no member may vote twice in a term, and no term may have two leaders. In the end, all
 * members must be voters, and no open snapshot stream or transferred file of a store may remain. The rules of a
 * catch-up are checked as follows:
 *
 * <ul>
 *   <li>A disk is full only if other programs have filled it, or a follower's uncommitted entry keeps the shared log.
 *   <li>While the catch-up is undisturbed, a member gets no snapshot if its missed entries are smaller than a third of
 *       the store, even from a new leader. No member gets two snapshots.
 *   <li>A sender writes its store to a file only after a streamed transfer was aborted for lack of disk space. No
 *       snapshot stream is read twice.
 *   <li>No host exceeds its limit of transfers. While the catch-up is undisturbed, no member counts a failed transfer
 *       or raises {@code MEMBER_BEHIND}.
 *   <li>The votes and acknowledgements of a node that rejoins carry its new data id. A member that still knows the
 *       earlier id rejects the node until a leader has given it the log.
 * </ul>
 *
 * <p>No node may terminate unless it was removed or replaced. The exception is a new node that has no leader and is
 * rejected five times by a lagging member, and the simulation starts that node again. A node trusts a measurement of
 * its disk for one second, so the checks that need free space begin one second after the space was freed.
 */
@NullMarked
package io.reactorraft.simulation.hosts;

import org.jspecify.annotations.NullMarked;
