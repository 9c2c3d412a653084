/**
 * What is in memory of the log of each group: its terms, where its entries lie, and a cache of the newest entries.
 *
 * <p>The thread {@code raft-wal} changes a {@code GroupLog}. Other threads read its {@code GroupView}. {@code GroupLogs} holds those
 * of all groups.
 */
@NullMarked
package io.reactorraft.wal.internal.groups;

import org.jspecify.annotations.NullMarked;
