/**
 * The run loop that owns the core: it takes events, lets the core see them, and emits a {@code Flux} of ready batches.
 * Begin with {@code RunLoop}. {@code Ticker} cuts time into ticks.
 *
 * <p><b>Threads.</b> Everything runs on the loop's thread. Other threads post to the bounded {@code Inbox}.
 *
 * <h2>Operators and schedulers of our own</h2>
 *
 * <p>The engine and the transport compose Reactor's operators, with these exceptions:
 *
 * <ul>
 * <li>{@code RunLoop} and the transport's {@code LaneQueue} take everything that waits before they emit. Built from
 *     Reactor's operators, the loop is much slower.
 * <li>{@code CommandStream} proposes the commands of {@code proposeAll} in pieces, and {@code Cursor} is a subscription
 *     to committed commands.
 * <li>{@code Reader.Read} saves the objects that {@code Mono.create} would allocate for each read.
 * <li>{@code WatchedMono} catches the errors that Reactor throws instead of signalling them.
 * <li>{@code CapturedFlux} keeps a snapshot from calling a state machine after the stop. {@code CancelBetweenReads}
 *     keeps a cancel from running beside a read of a store.
 * </ul>
 *
 * <p>Six classes implement {@code Scheduler}: {@code NodeThread}, {@code LoopThread}, {@code SerialQueue},
 * {@code NodeCrew.Duty}, {@code WatchedScheduler} and {@code SnapshotDelivery}.
 */
@NullMarked
package io.reactorraft.internal.loop;

import org.jspecify.annotations.NullMarked;
