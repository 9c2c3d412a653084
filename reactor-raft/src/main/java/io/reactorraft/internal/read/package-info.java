/**
 * Linearizable reads, whose read index a quorum or a lease confirms. Begin with {@code Reader}. {@code LeaseKeeping}
 * switches leases on. The design is in {@code server/docs/internals/elections.md}.
 *
 * <pre>
 * read:     LocalNode ─▶ Reader ─▶ PendingReads ─┬─ the lease holds ──────┬─▶ Applier ─▶ QueryRead ─▶ subscriber
 *                                                └─ a majority confirms ──┘   once the index is applied
 * </pre>
 *
 * <p><b>Threads.</b> A read begins on the caller's thread, and is confirmed on the loop.
 */
@NullMarked
package io.reactorraft.internal.read;

import org.jspecify.annotations.NullMarked;
