/**
 * Finds an instance's group by a record in a shared store, for {@code Discovery.inStore}. This package decides when
 * the instance joins the recorded group, begins the next group, or gives its group up. The package {@code groupstore}
 * reads and writes the store, and explains the words record, lease, renewal, hold time and claims.
 * {@code server/docs/internals/store.md} has the design.
 *
 * <p><b>Words.</b>
 *
 * <ul>
 *   <li>A <i>membership</i> lasts from an instance's search until the instance gives its group up or stops.
 *   <li>A <i>round</i> is one pass of the polling loop of the search or the watch.
 *   <li>A <i>takeover</i> replaces the record of a dead group. The instance that wins is the next <i>founder</i>.
 *   <li>A <i>survivor</i> is an instance that still has the state of a dead group in memory.
 *   <li>An instance <i>yields</i> if it could safely take over, but waits so that a better founder can do so.
 * </ul>
 *
 * <pre>
 *   JoinOrTakeover ─┬─ the group lives ───▶ join ─────┬─▶ StaleGroupWatch
 *        ▲        └─ the group is over ─▶ Takeover ─┘        │
 *        └─────────── the member gives its group up ─────────┘
 * </pre>
 *
 * <p>Read {@code RecordSource} first, which is the entry point. Go on with {@code JoinOrTakeover}, {@code Takeover} and
 * {@code StaleGroupWatch}.
 *
 * <p><b>Threads.</b> The package runs on the instance's control queue, which runs one task at a time.
 *
 * <p><b>Shows.</b> The package {@code discovery.node} uses {@code RecordSource} as its {@code GroupSource}.
 *
 * <h2>Rules of a takeover</h2>
 *
 * <ul>
 * <li><b>The instance first watches the record for renewals for 2.5 s.</b> A failed database call restarts only these
 *     2.5 s, and not the whole wait. After an outage of the database, the record of a running group looks expired.
 *     Without this rule, another instance would replace that group before its leader can renew.
 * <li><b>The instance skips that watch if the group expired at least 15 s ago,</b> and every recorded address refuses
 *     connections or is the instance's own. Otherwise the startup would be delayed although no member is left.
 * <li><b>The instance lets a member of the old group take over first, if that member is alive or has a newer state.</b>
 *     It waits for up to the lease duration plus the session timeout plus 15 s. This wait starts with its first read of
 *     the record, and restarts after an outage. Otherwise a new instance would start from the state in the database. If
 *     the database has lost writes, or has format 1, the later writes of a surviving member would be lost.
 * <li><b>An instance that seems to have network problems waits 2 minutes for any other instance.</b> This applies if
 *     the last group rejected it as unreachable. It also applies if it has never been a member, and could not reach
 *     that group during ten renewals. The other instances would probably be unable to join a group that this instance
 *     started.
 * </ul>
 *
 * <p>If the response to the final write is lost, the next read of the record shows whether the takeover succeeded.
 *
 * <h2>When a member gives its group up</h2>
 *
 * <ul>
 * <li><b>The record names another group, or marks this group as ended.</b> A member without a leader also gives up once
 *     the lease has expired. Otherwise, after the majority is lost, a surviving member would wait forever for a leader.
 * <li><b>The group has only one voter, and a learner that has read the database for 10 s finds the lease expired.</b>
 *     The learner's promotion may be waiting behind a write that the leader cannot store, so nobody else would take
 *     over.
 * <li><b>Another leader renews the lease, and this member's log has diverged from its leader's,</b> or this member
 *     continues alone and may no longer write the record. That happens if both of two voters have won a tie-break
 *     across a short failover. The member saves its state to a file, discards the state, and joins again. Otherwise it
 *     would stay outside the group until it is restarted. If it is shut down instead, it does not overwrite the state
 *     in the database.
 * </ul>
 */
@NullMarked
package io.reactorraft.internal.discovery.record;

import org.jspecify.annotations.NullMarked;
