/**
 * Applies committed entries in order, and answers the proposals and reads that wait for them. It also halts at a failed command,
 * skips it, restores snapshots, and commits the store of a {@code DiskStateMachine}.
 *
 * <p><b>Threads.</b> The apply thread. The loop hands it work.
 *
 * <p><b>Shows.</b> {@code Applier}, whose named states are in {@code ApplierStage}. {@code PendingProposal} and {@code
 * PendingRead} are the callers that wait.
 */
@NullMarked
package io.reactorraft.internal.apply;

import org.jspecify.annotations.NullMarked;
