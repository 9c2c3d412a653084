/**
 * The in-memory state of each group's log: terms, disk positions, and a cache of the newest entries. Start reading at {@code GroupLog}.
 *
 * <p>The thread {@code raft-wal} updates a {@code GroupLog}. Other threads read its {@code GroupView}. {@code GroupLogs} holds all groups.
 *
 * <p>The caches of all groups share a {@code CacheBudget}. Above that budget, the oldest entries are evicted, even if a member that is down
 * still needs them. The index points directly to each group's records, so a group need not read the whole log to find its entries.
 */
@NullMarked
package io.reactorraft.wal.internal.groups;

import org.jspecify.annotations.NullMarked;
