/**
 * The services that the runtime needs: a log, a store of snapshots, a transport, and a receiver of its measurements.
 * Begin with {@code LogStore} and {@code Transport}.
 *
 * <p>Implementations are found with {@link java.util.ServiceLoader}, have a no-argument constructor, and do nothing
 * until they are opened. Every call names a group, so that many groups can share one instance.
 */
@NullMarked
package io.reactorraft.spi;

import org.jspecify.annotations.NullMarked;
