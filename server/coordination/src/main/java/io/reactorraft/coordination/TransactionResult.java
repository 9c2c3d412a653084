package io.reactorraft.coordination;

/**
 * The result of a {@link Transaction}.
 *
 * @param applied whether all conditions held, and so all changes were made
 * @param revision the latest revision afterwards. Each changed key has a revision of its own, which may be lower. If a condition failed:
 *     the revision of its key, or 0 for a key without a value and for a lock
 * @param failedCondition the index of the first condition that failed, from 0 on; -1 if the transaction was applied
 */
public record TransactionResult(boolean applied, long revision, int failedCondition) {}
