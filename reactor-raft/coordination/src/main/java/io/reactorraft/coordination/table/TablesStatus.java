package io.reactorraft.coordination.table;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/**
 * The sizes of the tables, and the work that waits in them.
 *
 * @param bytes what counts against the quota
 * @param rows the number of rows of each table that the group has recorded
 * @param conflicts how often a function of this process had to run again, because another transaction had changed what it read
 * @param isFull whether 99% of the quota is used, or it has refused a transaction of this instance in the last minute and no room was made
 * @param isHeapTooSmall whether the rows take more than half of this instance's heap
 * @param unreadableRows up to 100 rows that this instance has failed to read, and that are unchanged since
 */
public record TablesStatus(
        long bytes,
        long quotaBytes,
        SortedMap<String, Integer> rows,
        int idempotencyKeys,
        long conflicts,
        Backlog timers,
        Backlog events,
        boolean isFull,
        boolean isHeapTooSmall,
        List<UnreadableRow> unreadableRows) {

    /**
     * A row that this release cannot read. Replace it with {@link TablesAdmin#put}, remove it, or run the release that wrote it.
     *
     * @param key as in {@link TablesAdmin.StoredRow}
     */
    public record UnreadableRow(String table, List<String> key, String error) {}

    /**
     * The timers, or the events of the outbox.
     *
     * @param due how many of them should have run by now, which includes every event
     * @param delay how long the first of those has been due; zero if none is
     * @param failing how many of them failed at their latest attempt. In nearly full tables, only the first 100 timers count
     * @param troubles the first 100 that are failing, and those at the head of their queue that have been due for a minute
     */
    public record Backlog(int size, int due, Duration delay, int failing, List<Trouble> troubles) {}

    /**
     * A timer or an event that is not getting done.
     *
     * @param type the {@link StoredName} of its class
     * @param error what its method threw last, cut to 256 characters. It is empty if no attempt has failed, as when no instance has a
     *     method for a timer
     */
    public record Trouble(String id, String type, int failures, String error) {}
}
