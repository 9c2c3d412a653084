/**
 * Locks and named leaderships, as the application calls them on any thread: {@code LocalLock}, its {@code BlockingLock}, and
 * {@code LocalElection}.
 */
@NullMarked
package io.reactorraft.coordination.internal.lock;

import org.jspecify.annotations.NullMarked;
