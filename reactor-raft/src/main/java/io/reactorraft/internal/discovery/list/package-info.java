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
 */
@NullMarked
package io.reactorraft.internal.discovery.list;

import org.jspecify.annotations.NullMarked;
