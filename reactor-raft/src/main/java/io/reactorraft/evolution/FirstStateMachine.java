package io.reactorraft.evolution;

/**
 * Marks a {@link io.reactorraft.StateMachine} whose application only elected a leader when it ran release 0.1 or 0.2. No other state
 * machine needs it.
 *
 * <p>An empty snapshot of those releases does not say whether the application had a state machine. With this marker, the node keeps
 * the state machine's initial state for such a snapshot. Without it, the node restores the snapshot as an empty state.
 */
public interface FirstStateMachine {}
