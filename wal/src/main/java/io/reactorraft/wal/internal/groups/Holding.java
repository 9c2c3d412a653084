package io.reactorraft.wal.internal.groups;

/**
 * How much of the log one group prevents from being deleted.
 *
 * @param keptBytes the size of the full segments, starting at the oldest one that the group needs
 * @param heldBytes the part of that size that only this group and few others need. See {@link io.reactorraft.spi.LogStore#heldBytes}
 * @param dueIndex the index up to which the group must compact to meet the log's disk limit, or 0
 * @param dueIndexIfFull the index up to which it must compact if the disk is full, so that all full segments can be deleted
 * @param exceedsBudget whether {@code keptBytes} exceeds the log's disk limit
 * @param fillsMemory whether the in-memory index of the whole log has reached its limit
 */
public record Holding(
        long keptBytes,
        long heldBytes,
        long dueIndex,
        long dueIndexIfFull,
        boolean exceedsBudget,
        boolean fillsMemory) {
    public static final Holding NOTHING = new Holding(0, 0, 0, 0, false, false);
}
