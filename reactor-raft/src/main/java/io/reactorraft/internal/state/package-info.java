/**
 * The replicated state: the application's state machine, the other parts, and their shares of a snapshot. This package
 * also has the store of a {@code DiskStateMachine}, with its note and its directory.
 *
 * <p>Begin with {@code ReplicatedState} and {@code PartState}. {@code Program} says which state machines this node was
 * built with.
 *
 * <p><b>Threads.</b> The state belongs to the apply thread. Other threads read the immutable {@code AppliedView}.
 *
 * <p><b>A snapshot may hold no bytes for a state machine,</b> for instance if the snapshot is older than that state
 * machine. A state machine that has applied commands would keep them. So it gets its {@code FirstState} before such a
 * snapshot.
 */
@NullMarked
package io.reactorraft.internal.state;

import org.jspecify.annotations.NullMarked;
