package io.reactorraft.coordination;

/**
 * The result of a {@link Transaction}.
 *
 * @param applied whether all conditions were met, so that all changes were applied
 * @param revision the latest revision after the transaction. Each changed key has its own revision, which may be lower.
 *     If a condition failed, this is the revision of the condition's key, or 0 for a missing key or a lock
 * @param failedCondition the zero-based index of the first failed condition, or -1 if the transaction was applied
 */
public record TransactionResult(boolean applied, long revision, int failedCondition) {}
