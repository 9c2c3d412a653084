package io.reactorraft.core;

import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;

/** Handles the entries, heartbeats and snapshots that a follower receives from its leader (§5.3, §7). */
final class Following {

    private final NodeState node;
    private final RaftLog log;
    private final Promises promises;
    private final Outbox outbox;
    private final OtherHistories histories;
    private final int maxPendingReads;

    Following(RoleContext context) {
        node = context.node();
        log = context.log();
        promises = context.promises();
        outbox = context.outbox();
        histories = context.histories();
        maxPendingReads = context.config().maxPendingReads;
    }

    /** Takes an append, a snapshot or a heartbeat from the leader of the current term. */
    StepOutcome take(Message message) {
        return switch (message.getType()) {
            case MSG_APPEND -> append(message);
            case MSG_SNAPSHOT -> snapshot(message);
            default -> heartbeat(message);
        };
    }

    /**
     * An append shows a stretch of the leader's log: the entry before it, and its own entries. All depends on where this log first departs from
     * that stretch.
     */
    private StepOutcome append(Message message) {
        long previous = message.getIndex();
        long last = previous + message.getEntriesCount();
        long fork = log.forkFrom(message);
        if (fork <= Math.min(last, log.commit())) {
            return histories.refuse(message.getFrom(), fork);
        }
        Message.Builder answer = answerTo(message, last);
        if (fork == previous) {
            // The hint spares the leader from going back one entry at a time (§5.3).
            long hint = log.lastPossibleMatch(message);
            answer.setIndex(previous).setReject(true).setRejectHint(hint).setLogTerm(Math.max(log.term(hint), 0));
        } else if (last < log.commit() && log.isForgotten(last)) {
            // Nobody can say that the logs match there. The leader can compare what is committed here.
            histories.tell(answer).setIndex(log.commit());
        } else {
            adopt(message, fork, last);
        }
        outbox.sendOnceDurable(answer);
        return StepOutcome.TAKEN;
    }

    /** The log is cut only at the fork, so that a late append does not undo a newer one. */
    private void adopt(Message append, long fork, long last) {
        node.keepApart(node.isKeptApart() && last < log.commit());
        if (fork <= last) {
            log.append(append.getEntriesList().subList((int) (fork - append.getIndex() - 1), append.getEntriesCount()));
        }
        // Entries after those of this append were not compared, and may be of another leader.
        log.commitTo(Math.min(append.getCommit(), last));
    }

    private Message.Builder answerTo(Message message, long index) {
        return outbox.draft(MessageType.MSG_APPEND_RESPONSE, message.getFrom()).setIndex(index);
    }

    private StepOutcome heartbeat(Message message) {
        log.commitTo(message.getCommit());
        outbox.send(histories
                .tell(outbox.draft(MessageType.MSG_HEARTBEAT_RESPONSE, message.getFrom()))
                .setContext(message.getContext())
                // To echo the round is to promise, and a node that keeps no leases must not be counted on.
                .setHeartbeatRound(promises.make(message) ? message.getHeartbeatRound() : 0));
        return StepOutcome.TAKEN;
    }

    /** Whatever becomes of the snapshot, the answer names only what both members have committed: so far their logs match (§7). */
    private StepOutcome snapshot(Message message) {
        SnapshotMetadata snapshot = message.getSnapshot();
        long shared = Math.min(log.commit(), snapshot.getIndex());
        if (log.differs(shared, snapshot)) {
            return histories.refuse(message.getFrom(), shared);
        }
        Configuration configuration = Configuration.of(snapshot.getConfState());
        boolean isAhead = snapshot.getIndex() > log.commit();
        if (isAhead && configuration == null) {
            return StepOutcome.REFUSED;
        }
        boolean isAddedLater = message.getCommit() > snapshot.getIndex(); // see RawNode.sendEarlierSnapshot
        if (isAhead && configuration != null && (configuration.has(node.id()) || isAddedLater)) {
            catchUpWith(snapshot, configuration);
        }
        outbox.sendOnceDurable(answerTo(message, Math.min(log.commit(), snapshot.getIndex())));
        return StepOutcome.TAKEN;
    }

    /** A log that has the snapshot's last entry lacks nothing, and keeps the entries after it, which it may have acknowledged. */
    private void catchUpWith(SnapshotMetadata snapshot, Configuration configuration) {
        long index = snapshot.getIndex();
        if (log.matches(index, snapshot.getTerm()) && !log.differs(index, snapshot)) {
            log.commitTo(index);
        } else {
            log.restore(snapshot);
            node.restore(configuration, index);
            node.keepApart(false);
            node.adopt(Disks.of(snapshot.getGroup()));
        }
    }

    /**
     * The leader has answered a read of this node. The index is that of an entry of the leader's own term, see {@link LeaderReads}. A follower
     * that has committed another entry there has another history, and must answer nobody from its state.
     */
    StepOutcome readAnswered(Message answer) {
        long index = answer.getIndex();
        if (index <= log.commit() && log.differs(index, answer.getTerm(), answer.getMark())) {
            return histories.refuse(answer.getFrom(), index);
        }
        if (outbox.readStateCount() >= maxPendingReads || (index < log.commit() && log.isForgotten(index))) {
            return StepOutcome.PROPOSAL_DROPPED;
        }
        outbox.confirmRead(new ReadState(index, answer.getEntries(0).getData()));
        return StepOutcome.TAKEN;
    }
}
