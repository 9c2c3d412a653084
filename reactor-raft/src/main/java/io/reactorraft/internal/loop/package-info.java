/**
 * The run loop that owns the core: it takes events, lets the core see them, and emits a {@code Flux} of ready batches.
 *
 * <p><b>Threads.</b> The loop's thread. Other threads post to the bounded {@code Inbox}.
 *
 * <p><b>Shows.</b> {@code RunLoop}, and {@code Ticker}, which cuts time into ticks.
 */
@NullMarked
package io.reactorraft.internal.loop;

import org.jspecify.annotations.NullMarked;
