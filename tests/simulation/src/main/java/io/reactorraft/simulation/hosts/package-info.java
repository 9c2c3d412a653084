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
 */
@NullMarked
package io.reactorraft.simulation.hosts;

import org.jspecify.annotations.NullMarked;
