/**
 * ShedLock's locks as entries of the shared map. Begin with {@code MapLockProvider}, which blocks the thread of the
 * job.
 *
 * <p>{@code ShedLocks} repeats takes and extensions, and {@code PendingUnlocks} repeats unlocks, both on Reactor's
 * threads. {@code ShedLockTable} makes each change of a {@code ShedLockEntry}. {@code ShedLockHolds} knows the locks of
 * this process, and {@code SavedUnlocks} keeps unlocks for the next start.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.shedlock;

import org.jspecify.annotations.NullMarked;
