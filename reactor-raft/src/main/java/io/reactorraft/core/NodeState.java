package io.reactorraft.core;

import io.reactorraft.proto.HardState;

/** What a node knows of itself and its group in every role: the term, its vote in that term, and the configuration (figure 2). */
final class NodeState {

    /** The id that stands for no vote, no leader or no successor. */
    static final String NOBODY = "";

    private final String id;
    private long term;
    private String vote;
    private Configuration configuration;
    private String firstLeaderOfTerm = NOBODY;
    private boolean isKeptApart;
    private boolean isItself = true;

    NodeState(String id, HardState hardState, Configuration configuration) {
        this.id = id;
        this.term = hardState.getTerm();
        this.vote = hardState.getVote();
        this.configuration = configuration;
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

    void adopt(Configuration next) {
        configuration = next;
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

    /** See {@link RawNode#setItself}. */
    void setItself(boolean itself) {
        isItself = itself;
    }

    /** Whether this node is a voter, and not only a new disk with the id of a former voter. */
    boolean mayLead() {
        return isItself && configuration.votes(id);
    }
}
