package io.reactorraft.core;

import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.proto.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leader's record of the replication to one member: how far their logs are confirmed to match, and the {@link Flow}
 * of entries to it (§5.3).
 *
 * <p>Invariants: {@code 0 <= match < next}, and {@code match} never goes back.
 */
final class Progress {
    final String id;

    /** Whether the member has answered since the last roll call. */
    boolean isHeard;

    /** Whether the current event calls for an append to the member, be it an empty one. */
    boolean isDue;

    /** The latest round of heartbeats for which the member has made a promise, see {@link LeaderLease}. */
    long confirmedRound;

    /** The latest read that the member has confirmed, see {@link LeaderReads}. */
    long confirmedRead;

    /** The entries that are being read from the disk for this member. It is sent no append meanwhile. */
    @Nullable
    LogRead awaitedRead;

    private final CoreConfig config;
    private long match;
    private Flow flow;

    /** The commit index that was sent last, as far as the member may have been able to use it. */
    private long toldCommit;

    Progress(String id, long firstGuess, CoreConfig config) {
        this.id = id;
        this.config = config;
        this.flow = new Flow.Searching(firstGuess, false);
    }

    long match() {
        return match;
    }

    /** The index of the next entry to send. */
    long next() {
        return Math.max(flow.next(), match + 1);
    }

    /** Whether an append may be sent now. */
    boolean isOpen() {
        return !flow.isPaused() && awaitedRead == null;
    }

    /** Whether a snapshot is on its way to the member. */
    boolean isInstalling() {
        return flow instanceof Flow.Installing;
    }

    /** Whether that append may have entries. */
    boolean hasRoom() {
        return flow.hasRoom();
    }

    /** Whether an append would tell the leader or the member anything about their logs. */
    boolean isUnsettled(long lastIndex) {
        return match < lastIndex || flow instanceof Flow.Searching;
    }

    boolean isUpToDate(long lastIndex) {
        return match == lastIndex && toldCommit >= lastIndex && flow instanceof Flow.Streaming;
    }

    /** Whether the member would commit more if it was told this commit index. It cannot commit entries that it was not sent. */
    boolean canUse(long commit) {
        return Math.min(commit, next() - 1) > toldCommit;
    }

    void sentAppend(List<Entry> entries, long commit) {
        flow = flow.sent(entries.size(), EntrySize.ofData(entries));
        toldCommit = commit;
    }

    /** The commit index for a heartbeat. A heartbeat does not compare the logs, so it commits only what the member has confirmed. */
    long tellByHeartbeat(long commit) {
        toldCommit = Math.min(commit, match);
        return toldCommit;
    }

    void sentSnapshot(long index) {
        flow = new Flow.Installing(index);
        toldCommit = index;
    }

    /**
     * The member has the leader's log up to this index. Returns whether that is news.
     *
     * @param firstIndex the first entry that the leader's log still has
     */
    boolean accept(long index, long firstIndex) {
        if (index < match || (index == match && !(flow instanceof Flow.Searching))) {
            return false;
        }
        match = index;
        Flow.Streaming stream = flow.streamFrom(index + 1, firstIndex, config);
        if (stream != null) {
            flow = stream;
        }
        return true;
    }

    /**
     * The member has refused the append that followed the entry at {@code previous}. Returns whether that is news.
     *
     * @param hint the highest index at which the logs can match
     */
    boolean refuse(long previous, long hint) {
        if (flow instanceof Flow.Installing installing && previous == installing.index()) {
            // The follower has dropped the commit index with that append, and is told it again after the snapshot.
            toldCommit = match;
        }
        return search(flow.refused(previous, hint, match));
    }

    void heartbeatAnswered() {
        flow = flow.resumed();
    }

    /** Messages to the member may be lost, so what was sent ahead proves nothing. */
    void connectionLost() {
        if (flow instanceof Flow.Streaming) {
            search(new Flow.Searching(match + 1, false));
        }
    }

    void snapshotEnded(boolean hasArrived) {
        if (flow instanceof Flow.Installing installing) {
            search(installing.ended(hasArrived, match));
        }
    }

    private boolean search(Flow.@Nullable Searching searching) {
        if (searching == null) {
            return false;
        }
        flow = searching;
        toldCommit = Math.min(toldCommit, searching.next() - 1);
        return true;
    }

    PeerProgress view(boolean isLearner) {
        int inflight =
                flow instanceof Flow.Streaming streaming ? streaming.window().count() : 0;
        long snapshot = flow instanceof Flow.Installing installing ? installing.index() : 0;
        return new PeerProgress(
                match, next(), flow.state(), isLearner, isHeard, flow.isPaused(), inflight, !hasRoom(), snapshot);
    }
}
