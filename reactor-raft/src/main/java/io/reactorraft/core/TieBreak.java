package io.reactorraft.core;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets one of two voters go on alone. Neither of two voters commits without the other, so both have every committed entry, and either could
 * go on without a loss. A record outside the group chooses one of them by a compare-and-set.
 *
 * <p>The record has a term, and names the voters that are <em>whole</em>: they have every committed entry. The leader <em>vouches</em> for
 * both voters. A voter that misses the other voter <em>asks</em> to be named alone. Once the record says so, that voter is a quorum by itself,
 * until its term ends or the voters change.
 *
 * <p>The runtime reads the record, lets this class decide, and then replaces the version that it has read. It never replaces a record of a
 * higher term. The thread rule of {@link RawNode} holds here too.
 */
public final class TieBreak {

    /**
     * A voter's request to have the group's record name it as the only voter that has every committed entry.
     *
     * @param term for the record
     * @param index for the record; the voters were the same two at this committed entry
     * @param votersSince tells these two voters from the same two at a later time
     */
    public record Request(long term, long index, long votersSince) {}

    /** A round of heartbeats of the leader of this term. */
    public record Round(long term, long number) {}

    private final RaftCore core;
    private final NodeState node;
    private final RaftLog log;

    TieBreak(RaftCore core) {
        this.core = core;
        this.node = core.context.node();
        this.log = core.context.log();
    }

    /** The other voter, if this node is one of exactly two voters. Otherwise it is empty. */
    public String otherVoter() {
        return node.otherVoter();
    }

    /**
     * The index at which this leader vouches for both voters, or 0 if it does not vouch. A leader that has two new voters and nothing to
     * replicate appends an empty entry here, for the other voter to acknowledge.
     */
    public long vouch() {
        if (!(core.role() instanceof Leader leader) || otherVoter().isEmpty() || node.hasAskedToGoAlone()) {
            return 0;
        }
        if (log.lastIndex() == leader.lastIndexOfFormerVoters()) {
            leader.propose(List.of(Entry.newBuilder().setData(ByteString.EMPTY).build()));
        }
        return isSettled(leader) ? log.commit() : 0;
    }

    /**
     * Whether the other voter has an entry that this leader appended while the two voters were in force. It then has all that the former
     * voters have committed. And it votes only for members that have this entry too, and so know of the two voters. Otherwise a former
     * voter could be elected with its vote, by a majority of the former voters that this leader is not part of.
     */
    private boolean isSettled(Leader leader) {
        return leader.followers.voter(otherVoter()).match() > leader.lastIndexOfFormerVoters();
    }

    /**
     * Decides whether this node may ask to go on alone, and returns null if it may not. A follower becomes a candidate of a new term first,
     * so that it acknowledges nothing more that the other voter could commit.
     *
     * @param recordTerm the term in the record
     * @param namedAt the index at which the record names this node as whole, or 0 if the record does not name this node
     */
    public @Nullable Request ask(long recordTerm, long namedAt) {
        boolean isNamed = namedAt > 0 && namedAt >= node.votersSince();
        // A leader has every committed entry anyway. Had the other voter gone on alone, the record would have a higher
        // term.
        boolean leadsSafely = core.role() instanceof Leader leader
                && !otherVoter().isEmpty()
                && (node.wasSoleVoter() || isSettled(leader));
        if (otherVoter().isEmpty() || recordTerm > node.term() || !(isNamed || leadsSafely) || mayBeOutvoted()) {
            return null;
        }
        if (!standsOrLeads()) {
            core.become(Candidate.ifFit(core.role(), core.context, Candidate.Round.ELECTION));
        }
        if (!standsOrLeads()) {
            return null;
        }
        node.askToGoAlone();
        return new Request(node.term(), leadsSafely ? log.commit() : namedAt, node.votersSince());
    }

    private boolean standsOrLeads() {
        return core.role().name() == RaftRole.LEADER || core.role().name() == RaftRole.CANDIDATE;
    }

    /**
     * Whether this log has a change after which others could decide without this node. The other voter may have committed that change
     * already. An entry that is not in memory may be such a change.
     */
    private boolean mayBeOutvoted() {
        Configuration configuration = node.configuration();
        for (long index = Math.max(log.applied(), node.votersSince()) + 1; index <= log.lastIndex(); index++) {
            List<Entry> inMemory = log.slice(index, index + 1, 0);
            if (inMemory == null) {
                return true;
            }
            ConfChangeV2 change = SeatChange.isIn(inMemory.get(0)) ? SeatChange.read(inMemory.get(0)) : null;
            configuration = change == null ? configuration : configuration.afterIfItFits(SeatChange.of(change));
            if (!node.keepsItsVetoIn(configuration)) {
                return true;
            }
        }
        return false;
    }

    /** Whether this leader has asked, and has not got its answer. It vouches no more, so it has to ask until it gets one. */
    public boolean awaitsAnswer() {
        return core.role() instanceof Leader && node.hasAskedToGoAlone() && !node.isAlone();
    }

    /** The record says what the request wanted. Returns whether this node goes on alone, or whether the request is out of date. */
    public boolean granted(Request request) {
        if (request.term != node.term() || request.votersSince != node.votersSince() || !standsOrLeads()) {
            return false;
        }
        node.goOnAlone();
        if (core.role() instanceof Leader leader) {
            leader.quorumChanged();
        } else if (core.role() instanceof Candidate candidate) {
            core.become(candidate.verdict());
        }
        return true;
    }

    /** Begins a round with the next heartbeats, and returns null if this node does not lead. The round sends no message of its own. */
    public @Nullable Round beginRound() {
        return core.role() instanceof Leader leader ? new Round(node.term(), leader.reads.beginRound()) : null;
    }

    /**
     * Whether this leader's quorum has answered the round. A follower enters a new term before it asks, so the other voter had not asked when
     * the round began.
     */
    public boolean isAnswered(Round round) {
        return round.term == node.term()
                && core.role() instanceof Leader leader
                && leader.reads.confirmedRound() >= round.number;
    }

    /** Whether this node is a quorum by itself. Its next change of the voters can only take the other vote away. */
    public boolean isAlone() {
        return node.isAlone();
    }
}
