package io.reactorraft.coordination;

/**
 * Decides what happens when a {@linkplain SharedMap#register registered} key is deleted. Both options log a warning.
 */
public enum OnDelete {
    /** Leaves the key deleted until the instance's next session, so that an operator can deregister an instance. */
    LEAVE,

    /** Restores the key, unless another caller has written it in the meantime. */
    PUT_BACK
}
