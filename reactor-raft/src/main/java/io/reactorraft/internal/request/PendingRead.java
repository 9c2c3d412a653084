package io.reactorraft.internal.request;

import io.reactorraft.RaftException;

/**
 * A read that waits until its index is confirmed and applied here. The first call of {@link #answer} or {@link #fail}
 * counts.
 */
public interface PendingRead {

    /** Finds its answer: this node has applied everything up to {@code index}. Apply thread. */
    void answer(long index);

    /** Whether {@link #tell} has anything to do, after {@link #answer} or {@link #fail}. Apply thread. */
    default boolean hasAnswer() {
        return true;
    }

    /** Tells its subscriber the answer, if there is one. Signal thread. */
    default void tell() {}

    /** Ends it without an answer. Any thread. */
    void fail(RaftException failure);

    /** Its time limit, by the node's monotonic clock. */
    long deadlineNanos();

    /** Whether it was answered, or its subscriber has left. */
    boolean left();

    /** Whether the leader's lease is enough for it. */
    default boolean trustsLease() {
        return false;
    }

    /** Notes that it is answered under the lease of this term. */
    default void underLease(long term) {}

    /** Notes that a quorum is asked, so that it depends on no lease. */
    default void asksQuorum() {}

    /** Whether it goes on waiting while the applier is halted. */
    default boolean isPatient() {
        return false;
    }
}
