/**
 * A node with a {@code Discovery}: it finds or bootstraps its group, and outlives its memberships.
 *
 * <pre>
 *   SelfManagedNode ─▶ Memberships ─▶ MembershipRun, one after another ─┬─▶ ListSearch ─▶ BootstrapRule ─▶ FirstSnapshot
 *                                                             └─▶ an ordinary LocalNode, and a ListWatch beside it
 * </pre>
 *
 * <p><b>Threads.</b> The API is called on any thread. All decisions and all answers to other instances happen on one serial queue, {@code
 * Instance.control}. The apply thread and the signal thread are the same for all memberships.
 *
 * <p><b>Shows.</b> {@code SelfManagedNode} and what it is made of, to the builder and to simulations.
 */
@NullMarked
package io.reactorraft.internal.discovery;

import org.jspecify.annotations.NullMarked;
