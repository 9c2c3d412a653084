package io.reactorraft.internal.members;

import io.reactorraft.Member;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.core.Status.ProgressState;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.Successors;
import io.reactorraft.internal.members.VoterSelection.Candidate;
import io.reactorraft.internal.members.VoterSelection.Health;
import io.reactorraft.internal.peers.GoneMembers;
import io.reactorraft.internal.peers.PeerWatch;
import io.reactorraft.proto.Member.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Tracks the health of the members of a self-managing group, on their leader. Silence counts only while this leader was
 * listening: not before its leadership, before the member came, or while this process stood still.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class MemberLiveness {

    /** The tag that names a member's zone. */
    static final String ZONE = "zone";

    /** A voter that is silent for so long changes places with a learner; with slow elections, after {@link #SILENT_TIMEOUTS}. */
    static final Duration SILENT = Duration.ofSeconds(5);

    /** A learner that is silent for so long is removed, even if it is listed. */
    static final Duration GIVEN_UP = Duration.ofMinutes(5);

    private static final int QUIET_TIMEOUTS = 2;
    private static final int SILENT_TIMEOUTS = 5;

    private final String selfId;
    private final MemberDirectory directory;
    private final PeerWatch peers;
    private final Successors successors;
    private final long timeoutNanos;
    private final Map<String, Long> awaitedSinceNanos = new HashMap<>();
    private final UnstableVoterDelay probation = new UnstableVoterDelay();
    private long nowNanos;
    private long listensSinceNanos;

    MemberLiveness(NodeContext node, MemberDirectory directory, PeerWatch peers, Successors successors) {
        this.successors = successors;
        this.selfId = node.settings().id();
        this.directory = directory;
        this.peers = peers;
        this.timeoutNanos = node.config().electionTimeout().toNanos();
    }

    /** Checks all members. It is called at every tick while this node leads. */
    List<Candidate> take(RawNode core, long now) {
        if (awaitedSinceNanos.isEmpty() || now - nowNanos > QUIET_TIMEOUTS * timeoutNanos) {
            awaitedSinceNanos.clear();
            listensSinceNanos = now;
        }
        nowNanos = now;
        awaitedSinceNanos.keySet().retainAll(directory.roster().members().keySet());
        List<Candidate> all = assess(core, true);
        return lacksSuccessor(all) ? assess(core, false) : all;
    }

    /** A member that has the log, and has yet to restore it, is better than none: the state would end with this leader. */
    private boolean lacksSuccessor(List<Candidate> members) {
        io.reactorraft.proto.Member self = directory.roster().members().get(selfId);
        return self != null
                && self.getStage() != Stage.STAYS
                && members.stream().noneMatch(each -> each.stage() == Stage.STAYS && each.health() == Health.CAUGHT_UP);
    }

    private List<Candidate> assess(RawNode core, boolean needsState) {
        Map<String, io.reactorraft.proto.Member> logged = directory.roster().members();
        Map<String, PeerProgress> progress = core.progress();
        List<Candidate> all = new ArrayList<>();
        for (Member member : directory.all()) {
            String id = member.id();
            awaitedSinceNanos.putIfAbsent(id, nowNanos);
            PeerProgress known = progress.get(id);
            boolean keepsUp = known != null
                    && !peers.hasHalted(id)
                    && !(needsState && (successors.isBehind(core, id) || probation.delays(id, nowNanos)))
                    && known.state() == ProgressState.REPLICATE
                    && known.match() + MembershipChanges.CAUGHT_UP_ENTRIES >= core.lastIndex();
            all.add(new Candidate(
                    id,
                    member.tags().getOrDefault(ZONE, ""),
                    !member.learner(),
                    Objects.requireNonNull(logged.get(id)).getStage(),
                    id.equals(selfId) ? Health.CAUGHT_UP : health(member, keepsUp)));
        }
        return all;
    }

    private Health health(Member member, boolean keepsUp) {
        long quietNanos = QUIET_TIMEOUTS * timeoutNanos;
        Duration unheard = peers.silence(member.id());
        if (unheard != null && unheard.toNanos() <= quietNanos) {
            return keepsUp ? Health.CAUGHT_UP : Health.BEHIND;
        }
        long silence = silenceNanos(member.id());
        boolean isSilent = silence >= Math.max(SILENT.toNanos(), SILENT_TIMEOUTS * timeoutNanos);
        GoneMembers gone = peers.goneMembers();
        if ((isSilent && gone.isUnlisted(member.address()))
                || (silence > quietNanos && gone.isDisplaced(member.id()))) {
            return Health.GONE;
        }
        return isSilent ? Health.SILENT : Health.QUIET;
    }

    private long silenceNanos(String id) {
        long awaited = nowNanos - awaitedSinceNanos.getOrDefault(id, nowNanos);
        Duration unheard = peers.silence(id);
        return unheard == null ? awaited : Math.min(awaited, unheard.toNanos());
    }

    /** This leader takes the vote of the other of two voters. */
    void lostVote(String id) {
        probation.lostVote(id, nowNanos);
    }

    /** Whether the group is to wait no longer for this member. */
    boolean isGivenUp(Candidate member) {
        return member.health() == Health.GONE
                || (member.health() == Health.SILENT && silenceNanos(member.id()) >= GIVEN_UP.toNanos());
    }

    /**
     * Whether the members have had time to answer. A new leader has heard from nobody at first, and would leave the group with fewer voters
     * than it can have. A voter that stops cannot wait long, nor can the jobs of a leader that leaves.
     */
    boolean isComplete(List<Candidate> members) {
        boolean isUrgent = members.stream()
                .anyMatch(member -> member.id().equals(selfId)
                        ? member.stage() != Stage.STAYS
                        : member.votes() && member.stage() == Stage.STOPS);
        return nowNanos - listensSinceNanos >= (isUrgent ? timeoutNanos / 2 : QUIET_TIMEOUTS * timeoutNanos)
                || members.stream().allMatch(member -> member.health() == Health.CAUGHT_UP);
    }

    void leadershipLost() {
        awaitedSinceNanos.clear();
    }
}
