/**
 * Writes entries to the log store, and sends the messages that had to wait for the fsync. Begin with {@code LogQueue}.
 *
 * <p>{@code Eviction} lets the store drop applied entries. After every 128 entries, the log drops applied entries from
 * memory until an eighth of {@code cacheBytes} is left. A leader keeps the entries that a follower lacks.
 *
 * <p><b>A vote or the response to an append is sent only after the fsync.</b> Otherwise a member that crashes could
 * vote twice in one term, or lose entries that were counted towards a majority.
 *
 * <p><b>On a full disk,</b> entries wait until there is space. If only some of them fit, the node applies those that
 * are committed, so that a snapshot can free space for the rest. The node acknowledges the waiting entries to the
 * leader only when it has written all of them.
 *
 * <p><b>Threads.</b> These classes run on the loop. The store answers from its own thread.
 */
@NullMarked
package io.reactorraft.internal.log;

import org.jspecify.annotations.NullMarked;
