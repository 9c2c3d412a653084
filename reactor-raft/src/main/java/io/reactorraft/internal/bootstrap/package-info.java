/**
 * The steps before the loop runs: opening the log, bootstrapping a group with its first members or from a backup, and
 * forcing a new cluster.
 *
 * <p>Begin with {@code NodeRecovery}, which opens the log and the port. {@code InitialBootstrap} finds the group of a node
 * with an empty directory, and ends a restored node that does not belong to its group. {@code BootstrapFromBackup} writes the
 * first snapshot of a restored group, and {@code ForcedNewCluster} lets one survivor go on alone. The design is in
 * {@code server/docs/internals/membership.md}.
 *
 * <p><b>Threads.</b> The steps run on the threads of the log store and the transport, and on timers.
 *
 * <p><b>Join addresses.</b> A node that waits at an address of {@code join(...)} must be one of these first members. If
 * that node has another list, or the same id with another data directory, no node bootstraps a group. A node that lists
 * only itself does not bootstrap either if it reaches itself under a second address. That address may be a load
 * balancer in front of several such nodes.
 *
 * <p><b>Until the group exists,</b> a node takes no part in elections. A leader can be elected only once a majority of
 * the data directories contains the first entry. A host bootstraps at most 256 groups at a time, and a group counts
 * towards that limit until it has a leader.
 *
 * <p><b>Restored members.</b> The first entry of a restored group is written after the restored state. If a group
 * already exists, a restored directory belongs to it only if the group's log records that directory. Otherwise the node
 * terminates without changing anything, because its state may differ from the group's. Members that were left out with
 * {@code foundWithout} are removed from the group, and must be added again before they can join with empty directories.
 *
 * <p><b>Forcing a new cluster.</b> If a majority is permanently lost, an operator can make one surviving member
 * continue alone. The survivor appends an entry that makes it the only member and increments a counter, the group's
 * <i>generation</i>. Handshakes carry the generation, and members of an earlier generation are rejected.
 *
 * <p><b>A forced new cluster is recorded as a log entry,</b> and not in a separate file. A file would have to be kept
 * consistent with the log and the snapshots, and would not reach members that join later.
 *
 * <p><b>Groups of release 0.1.</b> In a group that release 0.1 bootstrapped, each first member wrote the first entry by
 * itself, and the entry names no data directories. A majority of restored members began alone. Such groups go on as
 * they are. Their leader records each directory in the log at first contact.
 */
@NullMarked
package io.reactorraft.internal.bootstrap;

import org.jspecify.annotations.NullMarked;
