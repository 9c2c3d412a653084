/**
 * Writes entries to the log store, and sends the messages that had to wait for the fsync. Begin with {@code LogQueue}.
 *
 * <p>{@code Eviction} lets the store drop applied entries. After every 128 entries, the log drops applied entries from
 * memory until an eighth of {@code cacheBytes} is left. A leader keeps the entries that a follower lacks.
 *
 * <p><b>Threads.</b> These classes run on the loop. The store answers from its own thread.
 */
@NullMarked
package io.reactorraft.internal.log;

import org.jspecify.annotations.NullMarked;
