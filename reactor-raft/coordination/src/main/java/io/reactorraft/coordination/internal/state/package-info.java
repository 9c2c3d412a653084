/**
 * The replicated state: a function of the log, on the apply thread. Begin with {@code CoordinationState}.
 *
 * <p>{@code LockTable} has holders and waiters, {@code OwnerSession} a session, and {@code JobMemory} the jobs, which
 * change by the {@code JobRules}. {@code FenceCounter} issues fencing tokens, and {@code MapTable} has the shared maps.
 * {@code Queries} reads the state. {@code StateWriter} and {@code StateReader} are the format of its snapshot.
 */
@NullMarked
package io.reactorraft.coordination.internal.state;

import org.jspecify.annotations.NullMarked;
