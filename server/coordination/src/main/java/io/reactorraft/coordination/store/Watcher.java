package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.FluxSink;

/**
 * The position and the subscriber of one watch. It buffers no events: changes for which the subscriber has no demand
 * are read from the history later. Only the worker of {@link Watches} uses it.
 */
final class Watcher {

    /** A placeholder for the first revision, which is replaced with the store's next revision when the watch opens. */
    static final long FROM_NOW_ON = 0;

    /** An event counts this many times its size, because it is encoded and then copied on its way to the socket. */
    private static final int COPIES = 3;

    private final ByteString prefix;
    private final FluxSink<WatchEvent> sink;
    private final ClientBytes.Share unread;
    private long next;

    /** The revision of the last change or bookmark that was emitted. */
    private long shown;

    private boolean opened;
    private boolean live;

    /** Whether the watcher has ever been up to date. Only then does the limit on its lag apply. */
    private boolean caughtUp;

    private boolean cut;
    private int sweepsSinceCut;
    private int sweepsSinceTold;

    /** Creates a watcher for the changes from the revision {@code next} on. */
    Watcher(ByteString prefix, long next, FluxSink<WatchEvent> sink, ClientBytes.Share unread) {
        this.unread = unread;
        this.prefix = prefix;
        this.next = next;
        this.sink = sink;
    }

    ByteString prefix() {
        return prefix;
    }

    /** Returns the first revision that this watcher has not seen. */
    long next() {
        return next;
    }

    /** Returns whether this watcher is up to date, so that new changes are pushed to it. */
    boolean isLive() {
        return live;
    }

    boolean hasDemand() {
        return sink.requestedFromDownstream() > 0;
    }

    boolean isOver() {
        return sink.isCancelled();
    }

    void goLive() {
        live = true;
        caughtUp = true;
    }

    /** Makes this watcher read from the history, beginning at {@code revision}. */
    void fallBehind(long revision) {
        live = false;
        next = revision;
    }

    /** Emits the opening bookmark once there is demand, and returns whether that bookmark has been emitted. */
    boolean opened(long last) {
        if (next == FROM_NOW_ON) {
            next = last + 1;
        }
        if (!opened && hasDemand()) {
            opened = true;
            shown = next - 1;
            sink.next(new WatchEvent.Bookmark(shown));
        }
        return opened;
    }

    /** Reserves memory for the change until {@link #markRead} is called, and returns whether there was room. */
    boolean hasRoomFor(Change change) {
        return unread.takeForEvent(COPIES * change.weight());
    }

    /** Releases the memory of the emitted events. A client that requests more has read them. */
    void markRead() {
        unread.clear();
        sweepsSinceTold = 0;
    }

    /** Any thread. */
    void close() {
        unread.close();
    }

    void tell(Change change) {
        shown = change.revision();
        sink.next(new WatchEvent.Changed(change, change.isFollowedUnder(prefix)));
        if (hasDemand()) {
            markRead(); // the subscriber has demand left, so no request may follow
        }
    }

    /**
     * Ends this watch if its client has not read its event for this many sweeps, and returns whether it did. It is
     * called while watchers wait for memory.
     */
    boolean sweepUnread(int maxSweeps) {
        if (unread.bytes() == 0 || ++sweepsSinceTold < maxSweeps) {
            return false;
        }
        sink.error(new TimeoutException("the client did not read on, and others need the memory; resume from " + next));
        return true;
    }

    /** Advances this watcher past the revision. */
    void pass(long revision) {
        next = revision + 1;
    }

    /** Emits a bookmark, unless the client already knows this revision. */
    void bookmark(long revision) {
        if (revision > shown) {
            shown = revision;
            sink.next(new WatchEvent.Bookmark(revision));
        }
    }

    /** Returns whether this watcher was once up to date, and has fallen too far behind. */
    boolean lags(long last, long maxLag) {
        return caughtUp && !live && last - next >= maxLag;
    }

    boolean isCut() {
        return cut;
    }

    /** Cuts this watcher off. Its only further event says where to resume. */
    void cut() {
        cut = true;
        live = false;
    }

    /** Emits the revision at which to resume, and completes the stream. The subscriber must have demand. */
    void end() {
        sink.next(new WatchEvent.Lagged(next));
        sink.complete();
    }

    void fail(Throwable why) {
        sink.error(why);
    }

    /** Fails the stream of a watcher that was cut off, and has not requested its last event for this many sweeps. */
    void sweepCut(int maxSweeps) {
        sweepsSinceCut++;
        if (sweepsSinceCut >= maxSweeps) {
            sink.error(new TimeoutException("the watch lagged and did not read on; resume from " + next));
        }
    }
}
