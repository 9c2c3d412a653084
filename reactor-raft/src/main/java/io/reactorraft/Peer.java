package io.reactorraft;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * This node's view of one member, which may be this node itself.
 *
 * @param active whether the leader heard from the member within an election timeout. Known only on the leader
 * @param progress the member's replication progress, or null if this node is not the leader
 * @param silence the time since the last heartbeat response, or null if there was none or this node is not the leader
 * @param contact the connection to the member, or null if the member is this node or the transport has no information
 * @param standing the term, role and leader that the member reports, or null if it has not responded
 * @param succession the member's priority and whether it could become the leader, or null if neither is known
 */
public record Peer(
        Member member,
        boolean active,
        @Nullable Progress progress,
        @Nullable Duration silence,
        @Nullable Contact contact,
        @Nullable Standing standing,
        @Nullable Succession succession) {

    /**
     * A follower's progress as its leader tracks it.
     *
     * @param match the highest index known to be durable there; {@code 0 <= match < next}
     * @param next the next index to send
     * @param state {@code probe}, {@code replicate} or {@code snapshot}
     */
    public record Progress(long match, long next, String state) {}

    /**
     * This node's connection to a peer.
     *
     * @param since when the peer became reachable or unreachable
     * @param lastFailure a one-line description of the latest connection failure, or null if there was none
     * @param lastFailureAt the time of that failure
     * @param roundTrip the latest probe's round-trip time, or null if none succeeded since the peer became reachable
     * @param clockSkew how far the peer's wall clock is ahead of this node's, negative if it is behind, or null if no
     *     probe succeeded since the peer became reachable
     */
    public record Contact(
            boolean reachable,
            Instant since,
            @Nullable String lastFailure,
            @Nullable Instant lastFailureAt,
            @Nullable Duration roundTrip,
            @Nullable Duration clockSkew) {}

    /**
     * The role, term and leader that a member reports.
     *
     * @param votedFor the candidate that the member voted for in that term, or null if it did not vote
     * @param leaderId the member's current leader, or null if it knows none
     */
    public record Standing(
            Role role,
            long term,
            @Nullable String votedFor,
            @Nullable String leaderId) {}

    /**
     * Describes whether a member could become the next leader.
     *
     * @param priority the member's {@link RaftNodeBuilder#leaderPriority}
     * @param obstacle a readable reason why the leader would not hand over to the member now, such as
     *     {@code it restores a snapshot}, or null if there is none. Only the leader knows whether a member is behind or
     *     unresponsive
     */
    public record Succession(int priority, @Nullable String obstacle) {}
}
