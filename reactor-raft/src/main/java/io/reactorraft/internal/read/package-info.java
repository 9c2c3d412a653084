/**
 * Linearizable reads: a quorum or a lease confirms the read index.
 *
 * <p><b>Threads.</b> A read begins on the caller's thread, and is confirmed on the loop.
 *
 * <p><b>Shows.</b> {@code Reader} to the API, {@code PendingReads} and {@code LeaseKeeping} to the loop.
 */
@NullMarked
package io.reactorraft.internal.read;

import org.jspecify.annotations.NullMarked;
