/**
 * The service provider interfaces for the log, the snapshot store, the transport and metrics. Begin with
 * {@code LogStore} and {@code Transport}.
 *
 * <p>Implementations are loaded by {@link java.util.ServiceLoader}, need a no-argument constructor, and do nothing
 * until they are opened. Calls take a group id, so that many groups can share one instance.
 *
 * <h2>What a custom implementation gives up</h2>
 *
 * <ul>
 * <li>A node measures disk space through {@code SnapshotStore.space} and {@code sizeOf}. If a snapshot store implements
 *     neither method, the node keeps no disk space free and reserves none. The leader of a {@code DiskStateMachine}
 *     then retains no entries for an absent member. During a snapshot transfer, it retains only as many entries as it
 *     would for any other state machine.
 * <li>A log store that does not implement {@code leaveFree} may fill the disk during a restore.
 * <li>A transport that does not implement {@code streamSnapshot} gets the stream through {@code sendSnapshot}, and
 *     cannot resume a transfer after a broken connection.
 * </ul>
 */
@NullMarked
package io.reactorraft.spi;

import org.jspecify.annotations.NullMarked;
