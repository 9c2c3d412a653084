package io.reactorraft.core;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a store's record says about a tie, and what the runtime makes of it. Each write needs the record that its writer has read. */
record TieRecord(long version, long term, Set<String> whole, long index) {

    static final TieRecord FIRST = new TieRecord(0, 0, Set.of(), 0);

    /** The record after a renewal of this node, or null if the node may not renew it. */
    @Nullable
    TieRecord renewedBy(TestNode node) {
        RawNode raw = node.raw();
        if (raw.role() != RaftRole.LEADER || term > raw.term()) {
            return null;
        }
        long vouched = raw.tieBreak().vouch();
        return vouched == 0
                ? new TieRecord(version + 1, raw.term(), whole, index)
                : new TieRecord(
                        version + 1,
                        raw.term(),
                        Set.of(node.id(), raw.tieBreak().otherVoter()),
                        vouched);
    }

    TieBreak.@Nullable Request askedBy(TestNode node) {
        return node.raw().tieBreak().ask(term, whole.contains(node.id()) ? index : 0);
    }

    TieRecord granting(TestNode node, TieBreak.Request request) {
        return new TieRecord(version + 1, request.term(), Set.of(node.id()), request.index());
    }
}
