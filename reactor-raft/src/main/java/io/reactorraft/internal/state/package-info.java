/**
 * The replicated state: the application's state machine and the other parts, and what a snapshot holds of each. Also the
 * store of a {@code DiskStateMachine}, with its note and its directory.
 *
 * <p><b>Threads.</b> The apply thread.
 *
 * <p><b>Shows.</b> {@code ReplicatedState} to the applier. All others read the immutable {@code AppliedView}, and {@code
 * Program}, which says what this node was built with.
 */
@NullMarked
package io.reactorraft.internal.state;

import org.jspecify.annotations.NullMarked;
