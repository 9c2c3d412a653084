package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.FluxSink;

/**
 * One watch: where it is, and what it may still be told. No event waits here: what it was not asked for it reads from the
 * history later on. Used on the thread of {@link Watches} alone.
 */
final class Watcher {

    /** In place of the first revision: the one that comes next when this watch begins. */
    static final long FROM_NOW_ON = 0;

    /** An event is written down, and copied on its way to the socket. */
    private static final int COPIES = 3;

    private final ByteString prefix;
    private final FluxSink<WatchEvent> sink;
    private final ClientBytes.Share unread;
    private long next;
    private long shown;
    private boolean opened;
    private boolean live;
    private boolean caughtUp;
    private boolean cut;
    private int sweepsSinceCut;
    private int sweepsSinceTold;

    /** Of the changes from {@code next} on. */
    Watcher(ByteString prefix, long next, FluxSink<WatchEvent> sink, ClientBytes.Share unread) {
        this.unread = unread;
        this.prefix = prefix;
        this.next = next;
        this.sink = sink;
    }

    ByteString prefix() {
        return prefix;
    }

    /** The first revision that it has not been told of. */
    long next() {
        return next;
    }

    /** Whether it has seen all there is, so that changes come to it by themselves. */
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

    /** From {@code revision} on it has to read the history. */
    void fallBehind(long revision) {
        live = false;
        next = revision;
    }

    /** Whether it was told where it starts, which comes first of all; tells it, where there is demand. */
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

    /** Whether there is memory for the change. If so, it is taken until the client {@link #markRead} it. */
    boolean hasRoomFor(Change change) {
        return unread.takeForEvent(COPIES * change.weight());
    }

    /** The client asks for more, so it has read what it was told. */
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
            markRead(); // it takes more without having asked again
        }
    }

    /** Others wait for memory: ends this watch if it has not read its event for some sweeps. Returns whether it did. */
    boolean sweepUnread(int maxSweeps) {
        if (unread.bytes() == 0 || ++sweepsSinceTold < maxSweeps) {
            return false;
        }
        sink.error(new TimeoutException("the client did not read on, and others need the memory; resume from " + next));
        return true;
    }

    /** It has seen this revision. */
    void pass(long revision) {
        next = revision + 1;
    }

    /** Tells how far it is, where it does not know yet. */
    void bookmark(long revision) {
        if (revision > shown) {
            shown = revision;
            sink.next(new WatchEvent.Bookmark(revision));
        }
    }

    /** Whether it was up to date once and is now further behind than it may be. */
    boolean lags(long last, long maxLag) {
        return caughtUp && !live && last - next >= maxLag;
    }

    boolean isCut() {
        return cut;
    }

    /** It will be told nothing more but where to resume. */
    void cut() {
        cut = true;
        live = false;
    }

    /** Ends it, as soon as it can be told. */
    void end() {
        sink.next(new WatchEvent.Lagged(next));
        sink.complete();
    }

    void fail(Throwable why) {
        sink.error(why);
    }

    /** It was cut off and does not even read that: after some sweeps its stream ends. */
    void sweepCut(int maxSweeps) {
        sweepsSinceCut++;
        if (sweepsSinceCut >= maxSweeps) {
            sink.error(new TimeoutException("the watch lagged and did not read on; resume from " + next));
        }
    }
}
