/**
 * The service provider interfaces for the log, the snapshot store, the transport and metrics. Begin with
 * {@code LogStore} and {@code Transport}.
 *
 * <p>Implementations are loaded by {@link java.util.ServiceLoader}, need a no-argument constructor, and do nothing
 * until they are opened. Calls take a group id, so that many groups can share one instance.
 */
@NullMarked
package io.reactorraft.spi;

import org.jspecify.annotations.NullMarked;
