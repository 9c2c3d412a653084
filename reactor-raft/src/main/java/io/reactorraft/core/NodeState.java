package io.reactorraft.core;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HardState;
import io.reactorraft.quorum.Quorum;
import java.util.List;

/** The state that a node keeps in every role: the term, its vote in that term, and the configuration (figure 2). */
final class NodeState {

    /** The id that stands for no vote, no leader or no successor. */
    static final String NOBODY = "";

    private final String id;
    private final ByteString dataId;
    private final Quorum ownQuorum;
    private long term;
    private String vote;
    private Configuration configuration;
    private String firstLeaderOfTerm = NOBODY;
    private boolean isKeptApart;
    private Disks disks;
    private String otherVoter;
    private long votersSince;
    private boolean wasSoleVoter;
    private Tie tie = Tie.NONE;

    /** The progress of this node in breaking a tie, in this term and with these voters. See {@link TieBreak}. */
    private enum Tie {
        NONE,
        ASKED,
        ALONE
    }

    /** The configuration is that of the entry at this index. */
    NodeState(CoreConfig config, HardState hardState, Configuration configuration, long index) {
        this.id = config.id;
        this.dataId = config.dataId;
        this.disks = config.disks;
        this.term = hardState.getTerm();
        this.vote = hardState.getVote();
        this.configuration = configuration;
        this.otherVoter = configuration.otherOfTwo(id);
        this.votersSince = index;
        this.ownQuorum = new Quorum(List.of(List.of(id)));
    }

    String id() {
        return id;
    }

    boolean isSelf(String other) {
        return id.equals(other);
    }

    long term() {
        return term;
    }

    /** Terms only grow, and a node has not voted yet in a term that it enters (§5.1). */
    void enterTerm(long later) {
        if (later <= term) {
            throw new BrokenInvariantException("term " + later + " does not come after term " + term);
        }
        term = later;
        vote = NOBODY;
        firstLeaderOfTerm = NOBODY;
        tie = Tie.NONE;
    }

    String vote() {
        return vote;
    }

    void voteFor(String candidate) {
        vote = candidate;
    }

    Configuration configuration() {
        return configuration;
    }

    /** The change at this index is in force. */
    void adopt(Configuration next, long index) {
        if (!next.decidesLike(configuration)) {
            votersChanged(next, index, configuration.isSoleVoter(id));
        }
        configuration = next;
    }

    /** The snapshot at this index is in force. Nobody knows how often the voters have changed before it. */
    void restore(Configuration next, long index) {
        votersChanged(next, index, false);
        configuration = next;
    }

    private void votersChanged(Configuration next, long index, boolean wasSole) {
        otherVoter = next.otherOfTwo(id);
        votersSince = index;
        wasSoleVoter = wasSole;
        tie = Tie.NONE;
    }

    /** The voters whose agreement this node needs. */
    Quorum quorum() {
        return isAlone() ? ownQuorum : configuration.quorum();
    }

    /** Whether this node decides everything by itself. */
    boolean needsNobody() {
        return isAlone() || configuration.isSoleVoter(id);
    }

    /** The other voter if there are two, and this node is one of them. Otherwise it is {@link #NOBODY}. */
    String otherVoter() {
        return otherVoter;
    }

    /** No change of the voters after this index is in force. */
    long votersSince() {
        return votersSince;
    }

    /** Whether this node was the only voter before the latest change of the voters. */
    boolean wasSoleVoter() {
        return wasSoleVoter;
    }

    /** Whether this node, which is one of two voters, would still be needed for every decision under the other configuration. */
    boolean keepsItsVetoIn(Configuration next) {
        return next.decidesLike(configuration) || next.isSoleVoter(id);
    }

    void askToGoAlone() {
        tie = isAlone() ? Tie.ALONE : Tie.ASKED;
    }

    boolean hasAskedToGoAlone() {
        return tie != Tie.NONE;
    }

    void goOnAlone() {
        tie = Tie.ALONE;
    }

    boolean isAlone() {
        return tie == Tie.ALONE;
    }

    /**
     * Whether no other member was heard to lead this term before. A term has one leader (§5.2), unless a disk was put back and has forgotten
     * a vote. In that case the second leader must not replace entries that the first leader has counted.
     */
    boolean acceptsAsLeader(String leader) {
        firstLeaderOfTerm = firstLeaderOfTerm.isEmpty() ? leader : firstLeaderOfTerm;
        return firstLeaderOfTerm.equals(leader);
    }

    /**
     * Whether this node has committed entries that its group lacks. It follows nobody until a leader turns out to share its history, or until
     * it is elected.
     */
    boolean isKeptApart() {
        return isKeptApart;
    }

    void keepApart(boolean apart) {
        isKeptApart = apart;
    }

    /** See {@link RawNode#applyDisks}. */
    void adopt(Disks next) {
        disks = next;
    }

    /** Whether the configuration has this member, and means this data directory by it. */
    boolean isMember(String member, ByteString itsDataId) {
        return configuration.has(member) && disks.isOf(member, itsDataId);
    }

    ByteString recordedDataId(String member) {
        return disks.recorded(member);
    }

    /** Whether a peer that has recorded this data id for this node's id means this node. */
    boolean isMeantBy(ByteString recorded) {
        return recorded.isEmpty() || recorded.equals(dataId);
    }

    /** Whether this node is a voter. A new data directory reads of voters from before its own time, and one of them may have its id. */
    boolean mayLead() {
        return configuration.votes(id) && disks.isOf(id, dataId);
    }
}
