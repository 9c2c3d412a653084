package io.reactorraft.core;

import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.quorum.Quorum;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The progress of each member under one leader. The leader is among them, and its own disk acknowledges like a follower. */
final class Followers {
    private final CoreConfig config;
    private final ToLongFunction<String> matchOfVoter = this::matchOf;

    /** In {@link IdOrder}, which is the order of all broadcasts. */
    private Map<String, Progress> members = new LinkedHashMap<>();

    /** A new leader guesses that each follower has its whole log (§5.3). */
    Followers(CoreConfig config, Configuration configuration, long lastIndex) {
        this.config = config;
        for (String id : configuration.ids()) {
            members.put(id, new Progress(id, lastIndex + 1, config));
        }
        Progress own = members.get(config.id);
        if (own != null) {
            // These entries may not be durable yet. That is safe, since only an entry of the new term can be committed.
            own.accept(lastIndex, 0);
            own.isHeard = true;
        }
    }

    /**
     * Follows a change of the configuration. The search in a new member's log begins at the last entry, so there is an entry to send at once.
     *
     * @param stays whether what is known of this member still holds
     */
    void reseat(Configuration configuration, Predicate<String> stays, long lastIndex) {
        Map<String, Progress> seated = new LinkedHashMap<>();
        for (String id : configuration.ids()) {
            Progress known = members.get(id);
            seated.put(id, known != null && stays.test(id) ? known : newcomer(id, lastIndex));
        }
        members = seated;
    }

    private Progress newcomer(String id, long lastIndex) {
        Progress newcomer = new Progress(id, Math.max(lastIndex, 1), config);
        newcomer.isHeard = true; // It has had no time to answer, and must not count as lost at the next roll call.
        return newcomer;
    }

    @Nullable
    Progress get(String id) {
        return members.get(id);
    }

    void forEachPeer(Consumer<Progress> action) {
        for (Progress member : members.values()) {
            if (!isLeader(member)) {
                action.accept(member);
            }
        }
    }

    void markAllDue() {
        forEachPeer(peer -> peer.isDue = true);
    }

    /** The highest index up to which a quorum has the leader's log on disk. */
    long heldBy(Quorum quorum) {
        return quorum.reached(matchOfVoter);
    }

    /** The highest number that a quorum has confirmed. The leader itself has confirmed {@code newest}, which is the highest there is. */
    long confirmedBy(Quorum quorum, ToLongFunction<Progress> confirmed, long newest) {
        return Math.min(newest, quorum.reached(id -> id.equals(config.id) ? newest : confirmed.applyAsLong(voter(id))));
    }

    /** Whether a quorum has answered since the last roll call. */
    boolean takeRollCall(Quorum quorum) {
        boolean isPresent = quorum.agrees(id -> voter(id).isHeard);
        forEachPeer(peer -> peer.isHeard = false);
        return isPresent;
    }

    /** Whether each peer but the absent ones has the whole log, and was told that all of it is committed. */
    boolean areUpToDate(long lastIndex, Collection<String> absent) {
        for (Progress member : members.values()) {
            if (!isLeader(member) && !member.isUpToDate(lastIndex) && !absent.contains(member.id)) {
                return false;
            }
        }
        return true;
    }

    Map<String, PeerProgress> view(Configuration configuration) {
        Map<String, PeerProgress> view = new LinkedHashMap<>();
        members.forEach((id, member) -> view.put(id, member.view(!configuration.votes(id))));
        return Collections.unmodifiableMap(view);
    }

    private long matchOf(String id) {
        return voter(id).match();
    }

    private boolean isLeader(Progress member) {
        return member.id.equals(config.id);
    }

    Progress voter(String id) {
        Progress voter = members.get(id);
        if (voter == null) {
            throw new BrokenInvariantException("the leader has no progress of the voter " + id);
        }
        return voter;
    }
}
