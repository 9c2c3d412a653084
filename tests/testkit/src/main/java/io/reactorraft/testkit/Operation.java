package io.reactorraft.testkit;

import org.jspecify.annotations.Nullable;

/**
 * One call by one client, with its request, its response and the interval in which it took effect.
 *
 * <p>Times may come from any clock or counter, because only their order matters. Immutable and thread-safe.
 *
 * @param client the id of the client, which is used only for display
 * @param output the response, or null if none arrived. In that case, the call may have taken effect at any time after
 *     {@code invokedAt}, or never
 * @param invokedAt when the request was sent
 * @param returnedAt when the response arrived, or {@link #NEVER} if {@code output} is null
 */
public record Operation<I, O>(
        long client, I input, @Nullable O output, long invokedAt, long returnedAt) {

    /** {@link #returnedAt} of an operation whose outcome is unknown. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Validates that the return is not before the call, and that a return time is set exactly if there is output. */
    public Operation {
        if (invokedAt >= returnedAt) {
            throw new IllegalArgumentException(
                    "returned at " + returnedAt + ", not after its invocation at " + invokedAt + ": " + input);
        }
        if ((output == null) != (returnedAt == NEVER)) {
            throw new IllegalArgumentException(
                    "an operation has an output exactly if it returned: " + input + ", " + output);
        }
    }

    /** Returns whether the operation's outcome is unknown. */
    public boolean isOpen() {
        return returnedAt == NEVER;
    }

    /** The same call, of whose answer nothing is known. */
    Operation<I, O> opened() {
        return new Operation<>(client, input, null, invokedAt, NEVER);
    }

    /** Returns text such as {@code client 3: put(k, 1) -> done, from 12 to 15}. */
    @Override
    public String toString() {
        return "client " + client + ": " + input
                + (isOpen()
                        ? " -> unknown, from " + invokedAt
                        : " -> " + output + ", from " + invokedAt + " to " + returnedAt);
    }
}
