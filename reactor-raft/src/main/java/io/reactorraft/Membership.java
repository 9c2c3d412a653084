package io.reactorraft;

import java.util.Collection;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The members of a group, and how to change them (§6).
 *
 * <p>A change may be requested at any member. It sets the group's target, and every leader goes towards that target by
 * itself. New members learn the log first. Once they have caught up, they get their vote, in one joint step with all
 * other changes of votes. A change that takes longer than the request is not lost: it goes on, and the same request
 * tells how it ended. Later changes build on earlier ones.
 *
 * <p>Errors: {@link RaftException.Rejected}, with {@link RaftException.Rejected#membership}, if nothing has changed;
 * {@link RaftException.OutcomeUnknown} if the change was not done within {@link RaftConfig#requestTimeout}, or the
 * leader was lost; {@link RaftException.NotLeader}, {@link RaftException.Overloaded}, {@link RaftException.Stopped}. A
 * change is refused if no majority of the new voters could be reached, or if it brings an address that can never work.
 */
public interface Membership {

    /** The members, as of the entries that this node has applied. Any thread. */
    List<Member> members();

    /**
     * Shows all members, this node included, and what this node knows of each. The stream is hot and begins with the
     * latest value. It emits changes, at once if leadership changed and else about once in an election timeout. A slow
     * subscriber gets only the latest value. Completes when the node ends, and never fails.
     */
    Flux<List<Peer>> peers();

    /**
     * Adds a member. If there is one of this id already, it is changed to the given address and role. A new voter
     * learns the log first: this completes once it has begun to.
     */
    Mono<List<Member>> add(Member member);

    /** Gives a learner its vote, once it has caught up. */
    Mono<List<Member>> promote(String id);

    /** Removes a member, if there is one of this id. The id may be added again; its data directory never comes back. */
    Mono<List<Member>> remove(String id);

    /**
     * As {@link #remove(String)}, if the member has this data directory. If the id has come back with another one,
     * nothing changes.
     *
     * @param dataId as {@link #dataId} tells it
     */
    Mono<List<Member>> remove(String id, String dataId);

    /**
     * Has the group expect a member that has lost its disk to come back with an empty one, under the same id and
     * address. Completes once the old disk does not count any more.
     */
    Mono<List<Member>> replace(String id);

    /**
     * As {@link #replace(String)}, if the member has this data directory. If another one is known by now, nothing
     * changes.
     *
     * @param dataId as {@link #dataId} tells it
     */
    Mono<List<Member>> replace(String id, String dataId);

    /**
     * The id of the data directory by which the group knows a member, in hexadecimal. Empty if there is no such member,
     * or none has contacted it yet. Any thread.
     */
    String dataId(String id);

    /**
     * Tells this group from every other group, also from one with the same name and members. It is hexadecimal, and lasts as long as the group. Empty
     * until this node has applied the group's first entries. Any thread.
     */
    default String historyId() {
        return "";
    }

    /** How often a {@link RaftNodeBuilder#forceNewCluster new cluster was forced}, as of the entries that this node has applied. Any thread. */
    default long generation() {
        return 0;
    }

    /**
     * Changes the group to exactly these members, in as many steps as it takes. A newer target replaces an older one.
     */
    Mono<List<Member>> reconcile(Collection<Member> target);
}
