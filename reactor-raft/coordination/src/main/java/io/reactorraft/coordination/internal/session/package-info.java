/**
 * This process as an owner of locks and leaderships, on the owner's thread. Begin with {@code SessionKeeper}, which
 * sends heartbeats, and gives the session up when its {@code SessionTrust} ends. {@code LockOwner} sends each {@code LockRequest}, and
 * {@code CommandQueue} batches the commands. {@code LockedWork} runs work under a lock, and cancels the work when the
 * lock is lost.
 *
 * <p>Sessions, locks, maps and jobs reach the state through a {@code Backend}, so they serve a member and a client
 * alike.
 */
@NullMarked
package io.reactorraft.coordination.internal.session;

import org.jspecify.annotations.NullMarked;
