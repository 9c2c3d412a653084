/**
 * The tables of one process. Begin with {@code LocalTables}, and then read {@code Committer} in {@code internal.commit}.
 *
 * <p>A function runs as an {@code Attempt} on a snapshot of the local rows, which notes what it reads and writes. The attempts of a
 * {@code Batch} share one log entry, and the state's {@code RowTable} commits each whose reads are unchanged. Idempotency keys, timers,
 * the outbox and the shapes of classes are rows, too ({@code Keyspace}), so the state machine knows nothing of them.
 *
 * <h2>The rules, and what would happen without them</h2>
 *
 * <ul>
 * <li>A result or an exception counts only once the group has confirmed the function's reads. Otherwise a lagging follower answers "not
 *     found" for a row that was just acknowledged.
 * <li>An attempt names the earlier attempts of its batch whose writes it saw. Otherwise it is committed on a write that never happened.
 * <li>A range is confirmed by its count and its highest revision. Otherwise two transactions both add the last row that is allowed.
 * <li>A batch names the epoch of its rows. Otherwise a restored group takes a revision for the same row that it has given to another.
 * <li>Each put reads the row that it replaces. Otherwise an old instance drops a property that a new instance has just written.
 * <li>The state machine numbers the events. Otherwise an event that is committed later overtakes an earlier one, or all transactions
 *     conflict on a counter.
 * <li>A transaction that has lost gets a turn ({@code Turns}). Otherwise the leader's instance makes nearly all writes to a hot row, and a
 *     slow transaction never commits.
 * <li>Only a {@code RowReader} keeps rows for a subscriber, and only a {@code Batch} for a function. Otherwise nobody could free them when
 *     the subscriber or the function stands still.
 * </ul>
 */
@NullMarked
package io.reactorraft.coordination.internal.table;

import org.jspecify.annotations.NullMarked;
