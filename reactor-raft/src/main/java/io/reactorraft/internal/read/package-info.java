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
 *
 * <p><b>A round of heartbeats</b> first goes only to as many voters as the leader needs for a majority, and to the
 * other voters up to 5 ms later.
 *
 * <h2>Rules of a lease</h2>
 *
 * <p>The core's {@code Promises} tracks the promises on which a lease is based.
 *
 * <ul>
 * <li>The leader checks its lease again after it has read the state. The lease must still be valid by both the
 *     monotonic clock and the wall clock, because the monotonic clock stops while a machine is suspended.
 * <li>A member's promise remains valid when the member sees a later term, or forgets its leader. Raft's usual rule,
 *     that a member does not vote while it hears from a leader, would not protect the lease in these cases.
 * <li>A restarted member has forgotten its promise, so it reports the longest possible one, which is one election
 *     timeout. It does not vote until it has read from its log whether the group uses leases.
 * <li>When the voters change, the lease is valid only if the new voters have also confirmed it.
 * <li>Before it transfers leadership, a leader waits until the promises made to its predecessor have expired, and gives
 *     up its own lease. So its successor does not have to wait.
 * </ul>
 */
@NullMarked
package io.reactorraft.internal.read;

import org.jspecify.annotations.NullMarked;
