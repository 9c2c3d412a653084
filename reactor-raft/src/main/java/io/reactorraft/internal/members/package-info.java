/**
 * Changes of the members: requests, the steps towards them, joining a group, and a new address of this node.
 *
 * <p>Begin with {@code GroupMembers}. {@code Joining} asks an existing group to let this node in, and decides whether a
 * node with an empty directory must end. The design is in {@code server/docs/internals/membership.md}.
 *
 * <p><b>Threads.</b> Requests begin on the caller's thread. The leader carries them out on the loop.
 *
 * <h2>Fixed members</h2>
 *
 * <p>Requests enter at {@code MembershipClient}, which finds the leader. {@code MemberRequestRules} works out the wanted
 * members, or refuses the request. {@code NextMembershipStep} finds the next step. {@code MembershipChanges} decides which
 * members are reachable and have caught up, carries the change out, and answers the caller.
 *
 * <p>If the leader is lost, the request is sent to the next leader. {@code remove} and {@code replace} name the data
 * directory that is to go. Other requests name the target on which they were based. So a repeated request undoes
 * nothing.
 *
 * <p>The log has an address for each member. The initial member list of a node names further addresses to try, and each
 * handshake tells where the caller is. A member that comes back at another address asks the leader to record that
 * address ({@code AddressUpdate}). If the member hears from no leader, it asks the members that it knows. They forward the
 * request, because the leader may have joined while the member was away.
 *
 * <p>A leader that is about to be demoted or removed transfers leadership first. If all remaining voters are new, it
 * transfers leadership after the change.
 *
 * <p>A new node that has not processed its own admission asks to join whenever it has no leader. It cannot tell a
 * lagging member from a group that has not admitted it. So it terminates if it is rejected in five consecutive rounds
 * of requests, in which no other member takes its request. If the member was already replaced, the operator starts the
 * node again.
 *
 * <h2>Self-managing groups</h2>
 *
 * <p>{@code VoterSelection} is a pure function that chooses the voters. {@code MemberLiveness} knows which members have
 * caught up, are silent or are gone. {@code JoinAndLeaveRequests} holds the requests to join or to leave, and
 * {@code VoterReconciler} makes the next change.
 *
 * <ul>
 * <li>At each tick, the leader appends at most one configuration change. One change covers all instances that are
 *     waiting to join or to leave.
 * <li>Members that are leaving or are known to be gone do not count towards the number of voters. While too few members
 *     have caught up, the group uses the next smaller number. The leader never demotes itself.
 * <li>A member is promoted only if it has acknowledged the latest configuration change, and a majority of the resulting
 *     voters must have done so too. Otherwise, promoting a member that has just crashed could leave the group without a
 *     majority.
 * <li>Two voters cannot break a tie while a third member is being promoted. To keep that period short, the leader
 *     checks just before the promotion that both other members respond, by having them acknowledge a configuration
 *     change.
 * <li>If the loser of a tie-break is demoted again within 30 s, its next promotion is delayed by 2 s. The delay doubles
 *     each further time, up to 30 s.
 * <li>Learners connect only to the voters, and not to each other. There are up to five voters, and two members have one
 *     connection in each direction. So each additional learner adds at most ten connections.
 * </ul>
 *
 * <h2>A planned stop</h2>
 *
 * <p>{@code GracefulLeave} lets a member leave a self-managing group, with {@code HandoverBeforeLeaving} if the member leads. Each
 * member has a stage in the log, so that no later leader gives a vote to a member that leaves. The member tells the
 * leader its stage by the request {@code LEAVE}.
 *
 * <ul>
 * <li>{@code LEAVES} begins with {@code RaftNode.prepareToStop} or {@code stop}. The member loses its vote at once. It
 *     goes on as a learner, and keeps its locks.
 * <li>{@code STOPS} begins in {@code stop}, after the last work and the last proposals. The member is removed.
 * </ul>
 *
 * <p>A leader that leaves first deals the votes to members that stay, and votes beside them. It waits for the hooks of
 * {@code beforeHandover}, cancels {@code whileLeader} work, and hands over. The next leader takes its vote.
 * {@code transferLeadership} waits for the same work, but {@code stop} waits for no hook. If {@code transferLeadership}
 * names a learner, the leader gives it an extra vote for up to two election timeouts, and hands over in that time.
 *
 * <p>A voter always becomes a learner before it is removed. Once the removal is committed, a majority knows the new
 * voters, and no member needs the former voter. So planned stops lose no acknowledged write while one instance that has
 * caught up stays. If all leave, the leader is the only voter. When it stops, it hands the group to a member that still
 * drains.
 */
@NullMarked
package io.reactorraft.internal.members;

import org.jspecify.annotations.NullMarked;
