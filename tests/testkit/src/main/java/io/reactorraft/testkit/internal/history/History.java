package io.reactorraft.testkit.internal.history;

import io.reactorraft.testkit.Operation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests and responses of concurrent clients in the order in which they occur.
 *
 * <p>Thread-safe. Record an invocation before sending the request, and record its return after receiving the response.
 * Otherwise, the history implies an ordering that was not observed.
 */
public final class History<I, O> {

    /** The default maximum number of operations in a history. */
    public static final int MAX_OPERATIONS = 1_000_000;

    private final int maxOperations;
    private final List<Call> calls = new ArrayList<>();
    private long time;

    /** Creates an empty history that is limited to {@link #MAX_OPERATIONS}. */
    public History() {
        this(MAX_OPERATIONS);
    }

    /** Creates an empty history that is limited to the given number of operations. */
    public History(int maxOperations) {
        this.maxOperations = maxOperations;
    }

    /** An operation in progress. Its outcome stays unknown unless one of these methods is called. */
    public final class Call {
        private final long client;
        private final I input;
        private final long invokedAt;
        private @Nullable O output;
        private long returnedAt = Operation.NEVER;
        private boolean withdrawn;

        private Call(long client, I input, long invokedAt) {
            this.client = client;
            this.input = input;
            this.invokedAt = invokedAt;
        }

        /** Records the operation's response. */
        public void returned(O answer) {
            synchronized (History.this) {
                requireOpen();
                output = answer;
                returnedAt = time++;
            }
        }

        /** Removes the operation from the history, because it certainly had no effect and never will. */
        public void neverHappened() {
            synchronized (History.this) {
                requireOpen();
                withdrawn = true;
            }
        }

        private void requireOpen() {
            if (withdrawn || returnedAt != Operation.NEVER) {
                throw new IllegalStateException("the outcome was recorded already: " + input);
            }
        }
    }

    /**
     * Records that a client starts an operation.
     *
     * @throws IllegalStateException if the history is full
     */
    public synchronized Call invoke(long client, I input) {
        if (calls.size() >= maxOperations) {
            throw new IllegalStateException("the history is full: " + maxOperations + " operations");
        }
        Call call = new Call(client, input, time++);
        calls.add(call);
        return call;
    }

    /** Returns the operations recorded so far, in the order of invocation. */
    public synchronized List<Operation<I, O>> operations() {
        List<Operation<I, O>> operations = new ArrayList<>(calls.size());
        for (Call call : calls) {
            if (!call.withdrawn) {
                operations.add(new Operation<>(call.client, call.input, call.output, call.invokedAt, call.returnedAt));
            }
        }
        return operations;
    }
}
