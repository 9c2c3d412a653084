/**
 * Locks and named leaderships, as the application calls them on any thread. Begin with {@code LocalLock}.
 * {@code BlockingLock} serves threads that may wait. {@code LocalElection} is one named leadership, and
 * {@code Leaderships} has all that this process holds or wants.
 */
@NullMarked
package io.reactorraft.coordination.internal.lock;

import org.jspecify.annotations.NullMarked;
