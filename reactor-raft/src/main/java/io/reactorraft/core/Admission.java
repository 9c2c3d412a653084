package io.reactorraft.core;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.Message;
import java.util.List;

/**
 * Validates incoming messages. A peer may run another version or another program, or may be hostile, and no message may
 * break this node. So everything that the rest of the core relies on is checked here, once.
 *
 * <p>Who sent a message cannot be checked here: that {@code from} and {@code from_data_id} are true is the transport's promise.
 */
final class Admission {

    /** No term, index or commit is higher: there is always room for what is counted from here. */
    static final long HIGHEST_NUMBER = 1L << 62;

    private final NodeState node;
    private final RaftLog log;

    Admission(NodeState node, RaftLog log) {
        this.node = node;
        this.log = log;
    }

    boolean admits(Message message) {
        // The commit index of a heartbeat holds only for the log that the leader has compared with its own.
        boolean misaddressed = (!message.getTo().isEmpty() && !node.isSelf(message.getTo()))
                || !node.isMeantBy(message.getRecordedDataId());
        return !misaddressed && areNumbersSane(message) && isFromTheRightSide(message) && isWellFormed(message);
    }

    private static boolean areNumbersSane(Message message) {
        return isSane(message.getTerm())
                && isSane(message.getLogTerm())
                && isSane(message.getIndex())
                && isSane(message.getCommit())
                && isSane(message.getRejectHint())
                && isSane(message.getPromiseNanos())
                && isSane(message.getKnownCommit())
                && isSane(message.getKnownCommitTerm());
    }

    private static boolean isSane(long number) {
        return number >= 0 && number <= HIGHEST_NUMBER;
    }

    private boolean isFromTheRightSide(Message message) {
        String from = message.getFrom();
        return switch (message.getType()) {
            // Answers of members alone, so that nothing is kept of others. The node's own disk answers, too: what it
            // voted and appended itself, even if the node was removed meanwhile.
            case MSG_VOTE_RESPONSE, MSG_PRE_VOTE_RESPONSE -> isOfMember(message) || node.isSelf(from);
            case MSG_APPEND_RESPONSE -> node.isSelf(from) ? !message.getReject() : isOfMember(message);
            case MSG_HEARTBEAT_RESPONSE -> isOfMember(message) && isPeer(from);
            case MSG_READ_INDEX_RESPONSE -> node.configuration().has(from) && isPeer(from);
            case MSG_PROPOSE, MSG_READ_INDEX, MSG_TRANSFER_LEADER -> isPeer(from) || node.isSelf(from);
            case MSG_APPEND, MSG_VOTE, MSG_PRE_VOTE, MSG_SNAPSHOT, MSG_HEARTBEAT, MSG_TIMEOUT_NOW -> isPeer(from);
            default -> false; // local, or unknown to this version
        };
    }

    /** These answers count towards a majority. */
    private boolean isOfMember(Message answer) {
        return node.isMember(answer.getFrom(), answer.getFromDataId());
    }

    private boolean isPeer(String id) {
        return !id.isEmpty() && !node.isSelf(id);
    }

    private boolean isWellFormed(Message message) {
        return switch (message.getType()) {
            case MSG_PROPOSE -> message.getTerm() == 0 && message.getEntriesCount() > 0 && areTypesKnown(message);
            case MSG_READ_INDEX -> message.getTerm() == 0 && message.getEntriesCount() == 1;
            case MSG_READ_INDEX_RESPONSE -> message.getTerm() > 0 && message.getEntriesCount() == 1;
            case MSG_APPEND -> message.getTerm() > 0 && areEntriesInLine(message) && areChangesReadable(message);
            // A leader says no more than what is known to match. If we have lost that, following is not safe.
            // A leader of an earlier term is not followed anyway.
            case MSG_HEARTBEAT ->
                message.getTerm() > 0 && (message.getTerm() < node.term() || message.getCommit() <= log.lastIndex());
            case MSG_SNAPSHOT -> isSnapshotSane(message);
            default -> message.getTerm() > 0;
        };
    }

    private static boolean areTypesKnown(Message message) {
        List<Entry> entries = message.getEntriesList();
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).getType() == EntryType.UNRECOGNIZED) {
                return false;
            }
        }
        return true;
    }

    /** What a leader appends must be applied by everybody in the same way: not at all is no way. */
    private static boolean areChangesReadable(Message message) {
        List<Entry> entries = message.getEntriesList();
        for (int i = 0; i < entries.size(); i++) {
            if (SeatChange.isIn(entries.get(i)) && SeatChange.read(entries.get(i)) == null) {
                return false;
            }
        }
        return true;
    }

    /** Indexes follow one another, terms never fall, and none is beyond the leader's own. */
    private static boolean areEntriesInLine(Message message) {
        long index = message.getIndex();
        long term = message.getLogTerm();
        List<Entry> entries = message.getEntriesList();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.getIndex() != ++index || entry.getTerm() < term || entry.getTerm() == 0) {
                return false;
            }
            term = entry.getTerm();
        }
        return term <= message.getTerm();
    }

    private static boolean isSnapshotSane(Message message) {
        long index = message.getSnapshot().getIndex();
        long term = message.getSnapshot().getTerm();
        return message.getTerm() > 0 && index > 0 && index <= HIGHEST_NUMBER && term > 0 && term <= message.getTerm();
    }
}
