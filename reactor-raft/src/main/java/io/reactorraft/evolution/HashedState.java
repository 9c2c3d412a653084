package io.reactorraft.evolution;

import io.reactorraft.Alarm;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;

/**
 * A {@link StateMachine} whose replicas compare their states. Every node compares which commands were accepted and which were rejected.
 * A hash also finds a command that all members accept, and that has different effects.
 *
 * <p>The members hash their states at the same index, at most once a minute, and only after new commands. A member whose hash differs
 * from the leader's raises {@link Alarm.Kind#STATE_DIFFERS}. It does not halt, because the leader may be the damaged member.
 */
public interface HashedState {

    /**
     * A hash of the state, which is equal for equal states in every process. So it must not depend on the order of a {@code HashSet},
     * or on the {@code hashCode} of an enum or of any other object that does not define one.
     *
     * <p>It runs on the apply thread, and commands wait meanwhile. For a large state, update the hash in {@code apply}.
     *
     * @param version of the rules in force, as in {@link Committed#version}. Old and new code must give the same hash for a version
     */
    long stateHash(int version);
}
