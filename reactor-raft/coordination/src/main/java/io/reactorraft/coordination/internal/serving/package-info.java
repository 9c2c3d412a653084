/**
 * Lets {@code raft-server} offer locks and leaderships to its clients. Begin with
 * {@link io.reactorraft.coordination.internal.serving.ServedState}.
 *
 * <p><b>Not for applications.</b> This package may change with any release. Applications use
 * {@link io.reactorraft.coordination.Coordination}.
 *
 * <p>{@code GroupSessions} keeps the sessions and locks of HTTP clients.
 */
@NullMarked
package io.reactorraft.coordination.internal.serving;

import org.jspecify.annotations.NullMarked;
