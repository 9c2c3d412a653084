package io.reactorraft;

import java.time.Instant;

/**
 * A committed command for the state machine.
 *
 * @param time when the leader appended the entry, by the leader's clock or, if that is wrong, by the clocks of most
 *     voters. It never decreases from entry to entry, except after {@link StateMachine#timeSetBack}
 * @param version the {@link StateMachine#version} that {@link StateMachine#apply} must follow. It never decreases
 */
public record Committed<C>(long term, long index, Instant time, int version, C command) {}
