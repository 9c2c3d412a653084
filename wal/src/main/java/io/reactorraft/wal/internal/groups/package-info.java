/**
 * The part of each group's log that is in memory: its terms, where its entries lie, and a cache of the newest entries.
 * Begin with {@code GroupLog}.
 *
 * <p>The thread {@code raft-wal} changes a {@code GroupLog}. Other threads read its {@code GroupView}.
 * {@code GroupLogs} holds the logs of all groups.
 *
 * <p>The caches of all groups share a {@code CacheBudget}. Beyond that budget the oldest entries leave the memory, also
 * if a member that is down lacks them. The index points to each group's own records, which are read without a tailer.
 * Otherwise each group would read the whole log to find its entries.
 */
@NullMarked
package io.reactorraft.wal.internal.groups;

import org.jspecify.annotations.NullMarked;
