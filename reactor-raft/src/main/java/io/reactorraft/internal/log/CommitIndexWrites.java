package io.reactorraft.internal.log;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Delays the write of a new commit index until the next write or the next tick. A leader tells it after each write, and
 * after a crash it is told again. With few writes in flight, half of the work of the log's thread was to note it at
 * once.
 *
 * <p>A commit index that makes a configuration count does not wait: members that were removed by it are gone for good.
 *
 * <p>A follower acknowledges its entries, and then once more when it hears that they are committed. The second answer says nothing new, and
 * is left out if the first one was given just now. Otherwise the leader may have lost it, and asks for it.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class CommitIndexWrites {
    /** A group that sleeps is written seldom, so its commit index waits longer for the next write. */
    static final Duration DELAY_IN_SLEEP = Duration.ofSeconds(3);

    private final long freshNanos;
    private HardState written;
    private long configuredAt;
    private @Nullable LogPiece notice;
    private Message promise = Message.getDefaultInstance();
    private long promisedNanos;
    private long noticedNanos;

    /**
     * Begins with what the log holds.
     *
     * @param last where it ends: any of its entries may be a configuration
     */
    CommitIndexWrites(HardState written, long last, Duration heartbeatInterval) {
        this.written = written;
        this.configuredAt = last;
        this.freshNanos = heartbeatInterval.toNanos() / 2;
    }

    /** The latest entry that may be a configuration. */
    long configuredAt() {
        return configuredAt;
    }

    /** Whether this piece of work tells no more than a new commit index. It is kept, and is not to be written now. */
    boolean mayWait(LogPiece piece, long nowNanos) {
        HardState next = piece.hardState();
        boolean onlyCommits = piece.snapshot() == null
                && piece.entries().isEmpty()
                && next.getTerm() == written.getTerm()
                && next.getVote().equals(written.getVote())
                && written.getCommit() >= configuredAt;
        if (onlyCommits && piece.responses().stream().allMatch(each -> isRepeated(each, nowNanos))) {
            noticedNanos = notice == null ? nowNanos : noticedNanos;
            notice = new LogPiece(null, next, List.of(), List.of()).completing(piece.lastWrite());
            return true;
        }
        for (Message response : piece.responses()) {
            if (response.getType() == MessageType.MSG_APPEND_RESPONSE && !response.getReject()) {
                promise = response;
                promisedNanos = nowNanos;
            }
        }
        return false;
    }

    private boolean isRepeated(Message response, long nowNanos) {
        return response.getType() == MessageType.MSG_APPEND_RESPONSE
                && !response.getReject()
                && response.getIndex() == promise.getIndex()
                && response.getTerm() == promise.getTerm()
                && response.getTo().equals(promise.getTo())
                && nowNanos - promisedNanos < freshNanos;
    }

    /** The piece that is to be written now, with the commit index that waits. */
    LogPiece joinedBy(LogPiece piece) {
        LogPiece before = take();
        LogPiece whole = piece;
        if (before != null && before.isFollowedBy(piece)) {
            before.add(piece);
            whole = before;
        }
        if (whole.hasHardState()) {
            written = whole.hardState();
        }
        for (Entry entry : piece.entries()) {
            if (entry.getType() != EntryType.ENTRY_NORMAL) {
                configuredAt = entry.getIndex();
            }
        }
        return whole;
    }

    /** The time until a sleeping node has to write the commit index that waits. */
    long nanosUntilDue(long nowNanos) {
        return notice == null ? Long.MAX_VALUE : Math.max(0, noticedNanos + DELAY_IN_SLEEP.toNanos() - nowNanos);
    }

    /** The commit index that waits; null: none does. */
    @Nullable
    LogPiece take() {
        LogPiece waits = notice;
        notice = null;
        if (waits != null) {
            written = waits.hardState();
        }
        return waits;
    }
}
