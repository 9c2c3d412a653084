package io.reactorraft.internal.apply;

import io.reactorraft.internal.state.AppliedView;

/**
 * What an applier that has ended leaves in the state machines.
 *
 * @param view with index 0 if the applier has given the state machines nothing
 * @param isWhole false if a snapshot was half restored, or an entry may have had half its effect
 */
public record Remains(AppliedView view, boolean isWhole) {}
