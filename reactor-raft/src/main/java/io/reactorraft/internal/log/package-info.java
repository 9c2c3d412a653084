/**
 * Writes entries to the log store, and sends the messages that had to wait for the fsync.
 *
 * <p><b>Threads.</b> The loop. The store answers from its own thread.
 *
 * <p><b>Shows.</b> {@code LogQueue}, and {@code Eviction}, which lets the store drop applied entries from memory.
 */
@NullMarked
package io.reactorraft.internal.log;

import org.jspecify.annotations.NullMarked;
