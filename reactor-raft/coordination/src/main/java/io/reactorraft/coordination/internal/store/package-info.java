/**
 * Keys with values and lifetimes in an immutable sorted tree, as the shared map, the tables, the client and the server's
 * store use them. Begin with {@code KeyTable}.
 *
 * <p><b>Not for applications.</b> The public types may change with any release. Applications use
 * {@link io.reactorraft.coordination.SharedMap}.
 *
 * <p>Commands, results and snapshots are the messages of {@code kv.proto}; nothing mirrors them.
 *
 * <p>The tree shares all unchanged parts between revisions, so a read of an old revision and the capture of a snapshot
 * copy nothing. {@code Lifetimes} finds expired keys.
 *
 * <h2>Transactions and lifetimes</h2>
 *
 * <ul>
 * <li>In the server's store, transactions, expiry and compaction are new commands, and not fields of a put. Otherwise an earlier
 *     release ignores the field, and its replica differs.
 * <li>The new commands of a map come with a heartbeat of session 0, and have an effect only under version 5. Otherwise
 *     an earlier release halts in a group that has begun anew with earlier rules.
 * <li>{@code TransactionPlan} judges conditions, limits and growth before anything changes. Otherwise a refusal leaves
 *     half a transaction.
 * <li>Each change keeps its own revision, and a journal shows a transaction only once it is whole. Otherwise a
 *     watch that resumes inside a transaction loses events.
 * <li>The command {@code Expire} names no keys. The time of its entry decides which are due. Otherwise a late command
 *     deletes a key that was renewed.
 * <li>The leader proposes one {@code Expire} at a time, and only when a key is due. Each deletes up to 1,000 keys, by
 *     deadline and key. Otherwise an idle store writes, or mass expiry holds up heartbeats.
 * <li>When the time is set back, each deadline falls to at most the new time plus its time to live. Otherwise a key
 *     that was put under a wrong clock stays.
 * <li>A member asks for version 5 of the rules only once all members know that version. Otherwise, after a refused
 *     request, the upgrade of the last member closes the way back.
 * </ul>
 */
@NullMarked
package io.reactorraft.coordination.internal.store;

import org.jspecify.annotations.NullMarked;
