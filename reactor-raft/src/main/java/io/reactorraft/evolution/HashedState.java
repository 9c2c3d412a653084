package io.reactorraft.evolution;

import io.reactorraft.Alarm;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;

/**
 * A {@link StateMachine} whose replicas compare hashes of their states. Nodes always compare which commands they
 * accepted and rejected. A hash also detects a command that all members accept but apply differently.
 *
 * <p>The members hash their states at the same log index, at most once a minute, and only after new commands. A member
 * whose hash differs from the leader's raises {@link Alarm.Kind#STATE_DIFFERS}. It does not halt, because the leader's
 * state may be the incorrect one.
 *
 * <p>A {@link io.reactorraft.machine.PureMachine} whose state codec is an {@link io.reactorraft.codec.ExactCodec}, such
 * as the starter's {@code JsonMachine}, is compared without this interface. If it implements this interface, its own
 * hash replaces the codec's.
 */
public interface HashedState {

    /**
     * Returns a hash of the state. Equal states must have equal hashes in every process, so do not rely on the
     * iteration order of a {@code HashSet}, or on an identity {@code hashCode} such as that of an enum.
     *
     * <p>This method runs on the apply thread and delays commands. For a large state, update the hash incrementally in
     * {@code apply}.
     *
     * @param version the {@link Committed#version} in effect. For each version, old and new code must agree on the hash
     */
    long stateHash(int version);
}
