/**
 * Finds the group by a list of all running instances, such as the addresses of a DNS name. An instance joins a group if
 * it finds a leader. It bootstraps a group only if all listed instances agree that there is none. So two groups never
 * run at once, provided that the list misses no running instance.
 *
 * <pre>
 *   ListSource ─┬─▶ JoinOrBootstrap ─▶ BootstrapRule     without a group: join, bootstrap or wait
 *               └─▶ RivalGroupWatch                       as a member: stay, or give the group up
 * </pre>
 *
 * <p>A <i>round</i> is one look-up of the list, followed by questions to the listed addresses. "I search" is the answer
 * {@code SEARCHES}, by which an instance agrees to a bootstrap. An address is <i>silent</i> if no note comes back. An
 * instance is <i>barred</i> from bootstrapping if it has reason to distrust the list. The parent package explains the
 * other words, and has {@code InstanceList} and {@code WaivedAddresses}.
 *
 * <p>Read {@code BootstrapRule} first, then {@code JoinOrBootstrap} and {@code RivalGroupWatch}. The algorithm is in
 * {@code server/docs/internals/discovery.md}.
 *
 * <p><b>Threads.</b> The control queue.
 *
 * <h2>Rules of a bootstrap</h2>
 *
 * <ul>
 * <li><b>During the settle time after its start, an instance responds "not yet", which prevents any bootstrap.</b>
 *     Otherwise an outdated list could omit the instance, and two instances would each believe that they are the only
 *     one.
 * <li><b>After it has abandoned a group, an instance waits for the settle time again.</b> Members that it admitted to
 *     the old group may still be missing from outdated lists. The bootstrapping instance would not query them, so a new
 *     group could start while the old group is still running.
 * <li><b>An instance bootstraps only if it is on the list, and all other instances respond "I search".</b> A refused
 *     connection counts as no response. An instance that does not respond may already have a group.
 * <li><b>Only the best-ranked instance bootstraps, and its query cancels the receiver's current round.</b> Otherwise
 *     the receiver could agree to that bootstrap, then complete its own round with older responses, and bootstrap a
 *     second group.
 * <li><b>After a query from a better-ranked instance that searches, an instance does not bootstrap for the settle
 *     time.</b> The better-ranked instance may bootstrap a group, issue fencing tokens, and die before the others hear
 *     of that group. An instance whose clock is behind would then start a group with lower tokens.
 * <li><b>A round, including its lookup, may take at most 4 s, and no longer than the settle time.</b> Otherwise an
 *     instance that was paused would decide by an old list, which omits a group that has started since.
 * </ul>
 *
 * <p>The wait after a query from a better-ranked instance has two exceptions. In both, the querying instance could
 * otherwise delay the bootstrap forever, without bootstrapping a group itself:
 *
 * <ul>
 * <li>An instance that is missing from its own list never bootstraps, so its queries do not say "I search".
 * <li>The receiver does not wait if it has looked up the list within the last 5 s, and the querying instance was not on
 *     it. This covers instances that appear only on their own list.
 * </ul>
 *
 * <p>The queries use a second group name on the member's transport, {@code GROUP#search}, because the Raft group
 * rejects non-members.
 *
 * <h2>A list of ready instances</h2>
 *
 * <p>A list that contains only ready instances hides those that are starting or stopping. An instance suspects such a
 * list, and does not bootstrap until it has been a member, if both of these conditions are true:
 *
 * <ul>
 * <li>The node reported that it was ready before its address first appeared on the list.
 * <li>The address appeared within two settle times after the node or the application reported ready. One settle time
 *     allows for the platform's readiness probe, and the other for the update of the list.
 * </ul>
 *
 * <p>If nobody reports the application's readiness through {@code SelfManagedGroup.readinessChanged}, the first
 * condition is enough.
 *
 * <h2>As a member</h2>
 *
 * <p>The leader queries non-members and unresponsive members every second. A follower queries non-members every 5 s,
 * and a member without a leader queries every address.
 */
@NullMarked
package io.reactorraft.internal.discovery.list;

import org.jspecify.annotations.NullMarked;
