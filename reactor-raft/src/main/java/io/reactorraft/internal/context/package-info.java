/**
 * What every component of a node works with: its settings, its services and its life cycle. {@code ErrorWatch} ends the node when
 * an error escapes.
 *
 * <p><b>Threads.</b> Any.
 *
 * <p><b>Shows.</b> {@code NodeContext}, which holds {@code NodeSettings}, {@code NodeServices} and {@code Lifecycle}.
 */
@NullMarked
package io.reactorraft.internal.context;

import org.jspecify.annotations.NullMarked;
