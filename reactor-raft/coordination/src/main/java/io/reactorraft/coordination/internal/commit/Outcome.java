package io.reactorraft.coordination.internal.commit;

import io.reactorraft.coordination.proto.TableTransaction;
import org.jspecify.annotations.Nullable;

/** What one run of a function came to. It counts only if the group confirms the transaction's reads. */
record Outcome<R>(
        Call<R> call,
        TableTransaction transaction,
        @Nullable R result,
        @Nullable Throwable thrown,
        long runNanos) {

    boolean writes() {
        return transaction.getWritesCount() > 0;
    }

    /** Whether the function saw writes of its batch, which may never be committed. */
    boolean sawPendingWrites() {
        return transaction.getAfterCount() > 0;
    }

    void tellCaller() {
        if (thrown == null) {
            call.succeed(result);
        } else {
            call.fail(thrown);
        }
    }
}
