/**
 * Finds an instance's group by a record in a shared store, for {@code Discovery.inStore}. This package decides when
 * the instance joins the recorded group, begins the next group, or gives its group up. The package {@code groupstore}
 * reads and writes the store, and explains the words record, lease, renewal, hold time and claims.
 * {@code server/docs/internals/store.md} has the rules.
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
 */
@NullMarked
package io.reactorraft.internal.discovery.record;

import org.jspecify.annotations.NullMarked;
