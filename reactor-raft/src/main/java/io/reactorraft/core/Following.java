package io.reactorraft.core;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.List;

/** What a follower does with what its leader sends: entries, heartbeats, snapshots (§5.3, §7). */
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

    private StepOutcome append(Message message) {
        long previous = message.getIndex();
        if (previous <= log.commit()) {
            if (log.differs(previous, message.getLogTerm(), message.getMark())) {
                return histories.refuse(message.getFrom(), previous);
            }
        } else if (!log.matches(previous, message.getLogTerm(), message.getMark())) {
            // By induction, logs that agree in one entry agree in all entries before it (§5.3). These logs do not.
            return reject(message);
        }
        List<Entry> entries = message.getEntriesList();
        long conflict = log.firstConflict(message.getLogTerm(), entries);
        if (conflict != 0) {
            if (conflict <= log.commit()) {
                return histories.refuse(message.getFrom(), conflict);
            }
            // The log is cut only where it differs, so that a late append does not undo a newer one.
            log.append(entries.subList((int) (conflict - previous - 1), entries.size()));
        }
        long lastNew = previous + entries.size();
        if (lastNew < log.commit() && log.isForgotten(lastNew)) {
            // Nobody can say that the logs match there. The leader can compare what is committed here.
            outbox.sendOnceDurable(histories.tell(answerTo(message, log.commit())));
            return StepOutcome.TAKEN;
        }
        if (lastNew >= log.commit()) {
            node.keepApart(false);
        }
        // Entries after those of this append were not compared, and may be of another leader.
        log.commitTo(Math.min(message.getCommit(), lastNew));
        return accept(message, lastNew);
    }

    /** The refusal names the last entry that can match, so the leader need not go back one entry at a time (§5.3). */
    private StepOutcome reject(Message append) {
        long sameLeaders = log.lastIndexBefore(append.getIndex(), append.getLogTerm(), append.getMark());
        long hint = log.lastIndexWithTermUpTo(sameLeaders, append.getLogTerm());
        outbox.sendOnceDurable(answerTo(append, append.getIndex())
                .setReject(true)
                .setRejectHint(hint)
                .setLogTerm(Math.max(log.term(hint), 0)));
        return StepOutcome.TAKEN;
    }

    private StepOutcome accept(Message message, long index) {
        outbox.sendOnceDurable(answerTo(message, index));
        return StepOutcome.TAKEN;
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
        if (isAhead && configuration != null && configuration.has(node.id())) {
            catchUpWith(snapshot, configuration);
        }
        return accept(message, Math.min(log.commit(), snapshot.getIndex()));
    }

    /** A log that has the snapshot's last entry lacks nothing, and keeps the entries after it, which it may have acknowledged. */
    private void catchUpWith(SnapshotMetadata snapshot, Configuration configuration) {
        long index = snapshot.getIndex();
        if (log.matches(index, snapshot.getTerm()) && !log.differs(index, snapshot)) {
            log.commitTo(index);
        } else {
            log.restore(snapshot);
            node.adopt(configuration);
            node.keepApart(false);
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
