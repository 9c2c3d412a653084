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
    private final ProgressTracker tracker;
    private final Promises promises;
    private final Outbox outbox;
    private final OtherHistories histories;

    Following(RaftCore core) {
        node = core.node;
        log = core.log;
        tracker = core.tracker;
        promises = core.promises;
        outbox = core.outbox;
        histories = core.histories;
    }

    StepOutcome append(Message message) {
        long previous = message.getIndex();
        if (previous <= log.commit()) {
            if (log.differs(previous, message.getLogTerm(), message.getMark())) {
                return histories.refuse(message.getFrom(), previous);
            }
        } else if (!log.matches(previous, message.getLogTerm(), message.getMark())) {
            // "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm" (figure 2).
            return reject(message);
        }
        List<Entry> entries = message.getEntriesList();
        long conflict = log.firstConflict(message.getLogTerm(), entries);
        if (conflict != 0) {
            if (conflict <= log.commit()) {
                return histories.refuse(message.getFrom(), conflict);
            }
            // "If an existing entry conflicts with a new one ... delete the existing entry and all that follow it.
            // Append any new entries not already in the log" (figure 2); never more than that: a late message must not
            // undo a newer one.
            log.append(entries.subList((int) (conflict - previous - 1), entries.size()));
        }
        long lastNew = previous + entries.size();
        if (lastNew < log.commit() && log.isForgotten(lastNew)) {
            // Nobody can say that the logs match there. The leader can compare what is committed here.
            outbox.send(histories
                    .tell(Message.newBuilder())
                    .setType(MessageType.MSG_APPEND_RESPONSE)
                    .setTo(message.getFrom())
                    .setIndex(log.commit()));
            return StepOutcome.TAKEN;
        }
        if (lastNew >= log.commit()) {
            node.trustLeader(message.getFrom());
        }
        // "Set commitIndex = min(leaderCommit, index of last new entry)" (figure 2): what lies after it may differ.
        log.commitTo(Math.min(message.getCommit(), lastNew));
        return acknowledge(message, lastNew);
    }

    /** Says no, and where the logs could match at most, so that the leader need not try index by index (§5.3). */
    private StepOutcome reject(Message message) {
        long start = log.lastIndexBefore(message.getIndex(), message.getLogTerm(), message.getMark());
        long hint = log.lastIndexWithTermUpTo(start, message.getLogTerm());
        outbox.send(Message.newBuilder()
                .setType(MessageType.MSG_APPEND_RESPONSE)
                .setTo(message.getFrom())
                .setIndex(message.getIndex())
                .setReject(true)
                .setRejectHint(hint)
                .setLogTerm(Math.max(log.term(hint), 0)));
        return StepOutcome.TAKEN;
    }

    private StepOutcome acknowledge(Message message, long index) {
        outbox.send(Message.newBuilder()
                .setType(MessageType.MSG_APPEND_RESPONSE)
                .setTo(message.getFrom())
                .setIndex(index));
        return StepOutcome.TAKEN;
    }

    StepOutcome heartbeat(Message message) {
        log.commitTo(message.getCommit());
        outbox.send(histories
                .tell(Message.newBuilder())
                .setType(MessageType.MSG_HEARTBEAT_RESPONSE)
                .setTo(message.getFrom())
                .setContext(message.getContext())
                // To echo the round is to promise; a node that does not keep leases must not be counted on.
                .setHeartbeatRound(promises.make(message) ? message.getHeartbeatRound() : 0));
        return StepOutcome.TAKEN;
    }

    StepOutcome snapshot(Message message) {
        SnapshotMetadata snapshot = message.getSnapshot();
        long known = Math.min(snapshot.getIndex(), log.commit());
        if (log.differs(known, snapshot)) {
            return histories.refuse(message.getFrom(), known);
        }
        if (snapshot.getIndex() <= log.commit()) {
            // Obsolete: all it holds is here.
            return acknowledge(message, snapshot.getIndex());
        }
        if (!Replication.isMember(node.id(), snapshot.getConfState())) {
            // Without us in it there is nobody here to continue from it.
            return acknowledge(message, log.commit());
        }
        if (log.matches(snapshot.getIndex(), snapshot.getTerm()) && !log.differs(snapshot.getIndex(), snapshot)) {
            // "If existing log entry has same index and term as snapshot's last included entry, retain log entries
            // following it" (figure 13): nothing is missing, and now this much is known to be committed.
            log.commitTo(snapshot.getIndex());
            return acknowledge(message, log.commit());
        }
        ConfChanger.Change restored;
        try {
            restored = ConfChanger.restore(tracker, snapshot.getIndex(), snapshot.getConfState());
        } catch (InvalidChangeException contradictory) {
            return StepOutcome.REFUSED;
        }
        // "Discard the entire log; reset state machine using snapshot contents (and load snapshot's cluster
        // configuration)" (figure 13).
        log.restore(snapshot);
        node.trustLeader(message.getFrom());
        tracker.switchTo(restored);
        return acknowledge(message, log.lastIndex());
    }
}
