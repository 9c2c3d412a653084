package io.reactorraft.testkit;

import org.jspecify.annotations.Nullable;

/**
 * Specifies how the object under test behaves with a single client. The checker determines whether this model can
 * explain a concurrent history.
 *
 * <p>The methods must be pure functions. They are called on the thread that runs the check.
 *
 * @param <S> the state of one key, which must be immutable and implement {@code equals} and {@code hashCode}
 * @param <I> the type of the requests
 * @param <O> the type of the responses
 */
public interface SequentialModel<S, I, O> {

    /** Returns the initial state of every key. */
    S initial();

    /**
     * Returns the next state, given that {@code input} produced {@code output} in {@code state}.
     *
     * @param output the response, or null if it is unknown and any response is possible
     * @return the next state, or null if the response is impossible. Never null if {@code output} is null
     */
    @Nullable
    S next(S state, I input, @Nullable O output);

    /** Returns the request's key. Keys are checked independently, so they must not affect each other. */
    default String keyOf(I input) {
        return "";
    }

    /** Returns whether this request never changes the state. Such a request is ignored if it has no response. */
    default boolean isReadOnly(I input) {
        return false;
    }
}
