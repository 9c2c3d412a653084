/**
 * What happens before the loop runs: opening the log, bootstrapping a group with its first members or from a backup, and forcing
 * a new cluster.
 *
 * <p><b>Threads.</b> Those of the log store and the transport, and timers.
 *
 * <p><b>Shows.</b> {@code NodeRecovery} and {@code FirstMembers} to the start, {@code Founding} to the builder.
 */
@NullMarked
package io.reactorraft.internal.bootstrap;

import org.jspecify.annotations.NullMarked;
