package io.reactorraft.core;

import io.reactorraft.core.OtherHistory.Side;
import io.reactorraft.proto.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares the entries that members have committed, and records which members have another history. Such a member
 * counts for nothing: it follows no leader that lacks what it has committed, and no leader or candidate counts on it.
 */
final class OtherHistories {

    private final NodeState node;
    private final RaftLog log;

    /** By member, found since this was last asked. */
    private final Map<String, OtherHistory> found = new TreeMap<>();

    OtherHistories(NodeState node, RaftLog log) {
        this.node = node;
        this.log = log;
    }

    /** Says what this node has committed. */
    Message.Builder tell(Message.Builder answer) {
        long commit = log.commit();
        long term = log.term(commit);
        return term == LogView.UNKNOWN_TERM
                ? answer
                : answer.setKnownCommit(commit).setKnownCommitTerm(term).setMark(log.mark(commit));
    }

    /** Whether this leader lacks what a member says to have committed. */
    boolean lacks(Message answer) {
        boolean lacks = log.lacks(answer.getKnownCommit(), answer.getKnownCommitTerm(), answer.getMark());
        if (lacks) {
            found(answer.getFrom(), answer.getKnownCommit(), Side.THIS_NODE);
        }
        return lacks;
    }

    /** Compares what two members have committed, whoever they are. */
    void compare(Message answer) {
        long index = answer.getKnownCommit();
        if (index <= log.commit() && log.differs(index, answer.getKnownCommitTerm(), answer.getMark())) {
            found(answer.getFrom(), index, Side.NEITHER);
        }
    }

    /** The leader has another entry where this node has committed one, and is not followed. */
    StepOutcome refuse(String leader, long index) {
        node.keepApart(true);
        found(leader, index, Side.PEER);
        return StepOutcome.TAKEN;
    }

    private void found(String peer, long index, Side leader) {
        found.put(peer, new OtherHistory(peer, index, leader));
    }

    @SuppressWarnings("MixedMutabilityReturnType") // callers only read the result
    List<OtherHistory> take() {
        if (found.isEmpty()) {
            return List.of();
        }
        List<OtherHistory> taken = new ArrayList<>(found.values());
        found.clear();
        return taken;
    }
}
