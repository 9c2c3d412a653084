/**
 * The node that an application holds if it uses discovery or runs standalone. A Raft member ends with its group, but
 * the application's references and subscriptions must go on. So this node runs one membership after another, and
 * forwards each call to the current member.
 *
 * <pre>
 *   SelfManagedNode, SelfManagedPart ─▶ Requests     forwards calls to the current member
 *        │
 *        ▼
 *   Memberships                                      one for the node: the loop, the streams, the hooks
 *        │
 *        ▼
 *   MembershipRun ─┬─▶ MemberResources               one for each membership: directory, log and port
 *                  ├─▶ GroupSource                   finds the group, and says when to give it up
 *                  └─▶ LocalNode                     the member
 * </pre>
 *
 * <p>Here the <i>node</i> is the object that lasts, and the <i>member</i> is the {@code LocalNode} of one membership. A
 * member <i>serves</i> from its first snapshot until its membership ends. {@code ManagedMembership} is named after the
 * API's {@code Membership}, which means the group's set of members. The parent package explains the other words.
 *
 * <p>Read {@code MembershipRun} first, then {@code Memberships} and {@code SelfManagedRequests}.
 *
 * <p><b>Threads.</b> The API is called on any thread. Memberships run on the control queue, and streams emit on the
 * signal thread.
 */
@NullMarked
package io.reactorraft.internal.discovery.node;

import org.jspecify.annotations.NullMarked;
