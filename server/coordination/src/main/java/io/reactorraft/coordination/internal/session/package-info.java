/**
 * This process as an owner of locks and leaderships, on the owner's thread. {@code SessionKeeper} keeps the session,
 * {@code LockOwner} sends each {@code LockRequest}, and {@code LockedWork} runs under one.
 *
 * <p>Sessions, locks, maps and jobs reach the state through a {@code Backend}, so they serve a member and a client alike.
 */
@NullMarked
package io.reactorraft.coordination.internal.session;

import org.jspecify.annotations.NullMarked;
