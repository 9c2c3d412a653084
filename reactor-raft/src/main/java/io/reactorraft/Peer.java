package io.reactorraft;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The status of one member, as this node sees it. The member may be this node itself.
 *
 * @param active whether the leader heard from it within an election timeout; only a leader knows
 * @param progress how far its log is known to match; null if this node does not lead
 * @param silence the time since it last answered a heartbeat; null if this node does not lead, or it never answered
 * @param contact the connection to it; null for this node itself, and if the transport does not know
 * @param standing its term, role and leader by its own account; null if it has not answered
 * @param succession its priority, and whether it could take the leadership; null if this node has heard nothing of either
 */
public record Peer(
        Member member,
        boolean active,
        @Nullable Progress progress,
        @Nullable Duration silence,
        @Nullable Contact contact,
        @Nullable Standing standing,
        @Nullable Succession succession) {

    /** A peer of whose priority nothing is known. */
    public Peer(
            Member member,
            boolean active,
            @Nullable Progress progress,
            @Nullable Duration silence,
            @Nullable Contact contact,
            @Nullable Standing standing) {
        this(member, active, progress, silence, contact, standing, null);
    }

    /** A peer of whose connection nothing is known. */
    public Peer(Member member, boolean active, @Nullable Progress progress) {
        this(member, active, progress, null, null, null);
    }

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
     * @param since when it became reachable, or unreachable
     * @param lastFailure why it was last lost or could not be reached, in one line; null if that never happened
     * @param lastFailureAt when that was
     * @param roundTrip of the latest probe; null if none was answered since it is reachable
     * @param clockSkew how far its wall clock is ahead of this node's, negative if it is behind; null as before
     */
    public record Contact(
            boolean reachable,
            Instant since,
            @Nullable String lastFailure,
            @Nullable Instant lastFailureAt,
            @Nullable Duration roundTrip,
            @Nullable Duration clockSkew) {}

    /**
     * The term and the leader, as a member sees them.
     *
     * @param votedFor the member that it voted for in that term; null if it did not vote
     * @param leaderId the member that it believes to lead; null if none is known
     */
    public record Standing(
            Role role,
            long term,
            @Nullable String votedFor,
            @Nullable String leaderId) {}

    /**
     * A member as the next leader.
     *
     * @param priority its {@link RaftNodeBuilder#leaderPriority}; 0 for members up to release 0.5
     * @param obstacle why a leader would not hand over to it now, for people: {@code it restores a snapshot}, for instance. Null if
     *     nothing speaks against it. Only a leader knows whether a member is behind or silent
     */
    public record Succession(int priority, @Nullable String obstacle) {}
}
