package io.reactorraft;

import java.util.Collection;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Lists and changes the members of a group (Raft paper §6).
 *
 * <p>You can request a change on any member. The request sets the group's target membership, and every leader works
 * towards that target automatically. New members first replicate the log as learners. Once they have caught up, they
 * become voters in one joint-consensus step, together with all other voter changes. If a request times out, the change
 * continues, and you can repeat the request to learn the result. Later changes build on earlier changes.
 *
 * <p>A change fails with {@link RaftException.Rejected} if nothing was changed, and
 * {@link RaftException.Rejected#membership} gives the reason. For example, a majority of the new voters may be
 * unreachable, or an address may be unusable. A change fails with {@link RaftException.OutcomeUnknown} if it exceeds
 * {@link RaftConfig#requestTimeout} or the leader is lost. It may also fail with {@link RaftException.NotLeader},
 * {@link RaftException.Overloaded} or {@link RaftException.Stopped}.
 */
public interface Membership {

    /** Returns the members as of this node's last applied entry. Thread-safe. */
    List<Member> members();

    /**
     * Emits this node's view of all members, including itself. The stream is hot and starts with the latest value.
     * Leadership changes are emitted immediately, and other changes about once per election timeout. A slow subscriber
     * receives only the latest value. Completes when the node terminates, and fails only like
     * {@link RaftNode#leadership}.
     */
    Flux<List<Peer>> peers();

    /**
     * Adds a member, or updates the address and role of the existing member with that id. A new voter first catches up
     * as a learner. The Mono completes once it has started to catch up.
     */
    Mono<List<Member>> add(Member member);

    /** Promotes a learner to voter once it has caught up. */
    Mono<List<Member>> promote(String id);

    /** Removes the member with this id, if any. The id may be added again, but only with a new data directory. */
    Mono<List<Member>> remove(String id);

    /**
     * Like {@link #remove(String)}, but does nothing if the member now has a different data directory.
     *
     * @param dataId the id of the data directory, as returned by {@link #dataId}
     */
    Mono<List<Member>> remove(String id, String dataId);

    /**
     * Allows a member that has lost its data directory to rejoin with an empty directory, under the same id and
     * address. Completes once the group no longer counts the old directory as a member.
     */
    Mono<List<Member>> replace(String id);

    /**
     * Like {@link #replace(String)}, but does nothing if the member now has a different data directory.
     *
     * @param dataId the id of the data directory, as returned by {@link #dataId}
     */
    Mono<List<Member>> replace(String id, String dataId);

    /**
     * Returns the hexadecimal id of a member's data directory, as recorded by the group. The result is empty if the
     * member does not exist or no other member has contacted it yet. Thread-safe.
     */
    String dataId(String id);

    /**
     * Returns a permanent hexadecimal id that distinguishes this group from all others, even those with the same name
     * and members. The result is empty until this node has applied the group's first entries. Thread-safe.
     */
    default String historyId() {
        return "";
    }

    /**
     * Returns how many times the group was recovered from a lost majority with {@link RaftNodeBuilder#forceNewCluster}, as of this node's
     * last applied entry. Thread-safe.
     */
    default long generation() {
        return 0;
    }

    /**
     * Changes the group to exactly these members, in as many steps as it takes. A newer target replaces an older one.
     */
    Mono<List<Member>> reconcile(Collection<Member> target);
}
