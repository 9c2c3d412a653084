package io.reactorraft.wal.internal.groups;

/**
 * The amount of the log's files that one group keeps from being deleted.
 *
 * @param keptBytes of the full segments from the oldest one that the group needs
 * @param heldBytes the part of those that stays for this group and few others, see {@link io.reactorraft.spi.LogStore#heldBytes}
 * @param dueIndex up to where the group has to compact for the log's budget; 0: nothing is due
 * @param dueIndexIfFull the same while the disk is full, when all full segments are to go
 * @param exceedsBudget whether the kept bytes are more than the log's budget
 * @param fillsMemory whether the index of the whole log takes all the memory that it may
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
