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
 * hash replaces the codec's. The coordination's tables, maps, locks and jobs are always compared.
 *
 * <p>The codec's hash is computed in the background. It is compared only between members whose state classes have the
 * same properties, so a rollout raises no false alarm.
 *
 * <p>The comparison of accepted and rejected commands, which also runs when a member replays its log, cannot detect the
 * following:
 *
 * <ul>
 *   <li>Different effects and results. If {@code apply} returns "sold out" instead of throwing, only a hash can reveal
 *       a difference. Conversely, a member halts if it ignores a command that the leader rejects, even though its state
 *       may be correct.
 *   <li>Differences during the second before the check, or about 3 s on a {@code RaftHost}.
 *       Until a member receives the leader's outcomes, it may return
 *       wrong results, and may even acknowledge a write that the leader rejects.
 *   <li>Commands that were compacted into a snapshot, because they are not replayed. So a changed rule can stay
 *       undetected until some member replays an older log.
 *   <li>Commands in that time before all members crash or stop together. The leader has not yet recorded their
 *       outcomes.
 *   <li>Responses that a leader sent just before it crashed. For those commands, members compare their outcomes with
 *       those of the next leader instead. The error message points this out.
 *   <li>Commands that are applied while the leader itself has the {@link Alarm.Kind#OUTCOME_DIFFERS} alarm, which is
 *       possible only with {@code RaftConfig.withHaltOnOtherOutcome(false)}. Such a leader does not record its
 *       outcomes.
 *   <li>Commands that a restarted member replays with neither a snapshot nor a saved initial state.
 * </ul>
 */
public interface HashedState {

    /**
     * Returns a hash of the state. Equal states must have equal hashes in every process, so do not rely on the
     * iteration order of a {@code HashSet}, or on an identity {@code hashCode} such as that of an enum.
     *
     * <p>This method runs on the apply thread and delays commands. For a large state, update the hash incrementally in
     * {@code apply}.
     *
     * <p>Include a new field only for the version that introduced it, and for later versions.
     *
     * @param version the {@link Committed#version} in effect. For each version, old and new code must agree on the hash
     */
    long stateHash(int version);
}
