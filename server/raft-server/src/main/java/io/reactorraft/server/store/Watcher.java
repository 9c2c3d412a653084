package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.KeyFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.FluxSink;

/**
 * The position and the subscriber of one watch. It collects a batch only while the subscriber has demand. Other
 * changes are read from the history later. Only the worker of {@link Watches} uses it.
 */
final class Watcher {

    /** A placeholder for the first revision, which is replaced with the store's next revision when the watch opens. */
    static final long FROM_NOW_ON = 0;

    /** An event counts this many times its size, because it is encoded and then copied on its way to the socket. */
    private static final int COPIES = 3;

    /** A batch has at most so many bytes, or one change. With its values in base64, it fits one fragment of RSocket. */
    static final int MAX_BATCH_BYTES = 48 << 10;

    /** What a change counts in a batch beside its key and value. */
    private static final int OVERHEAD_BYTES = 96;

    private final ByteString prefix;
    private final KeyFilter filter;
    private final FluxSink<WatchEvent> sink;
    private final ClientBytes.Share unread;

    /** Null if the client's connection copies a large event as a whole. */
    private final @Nullable LargeEvents largeEvents;

    /** The large event that the client has not read yet. */
    private LargeEvents.@Nullable Held held;

    private List<WatchEvent.Changed> batch = new ArrayList<>();
    private long batchBytes;
    private long next;

    /** The revision of the last change or bookmark that was emitted. */
    private long shown;

    private boolean opened;
    private boolean live;
    private boolean cut;
    private int sweepsSinceCut;
    private int sweepsSinceTold;
    private int sweepsBehindHistory;

    /** Creates a watcher for the changes from the revision {@code next} on. */
    Watcher(
            ByteString prefix,
            KeyFilter filter,
            long next,
            FluxSink<WatchEvent> sink,
            ClientBytes.Share unread,
            @Nullable LargeEvents largeEvents) {
        this.unread = unread;
        this.largeEvents = largeEvents;
        this.prefix = prefix;
        this.filter = filter;
        this.next = next;
        this.sink = sink;
    }

    ByteString prefix() {
        return prefix;
    }

    boolean wants(Change change) {
        return change.key().startsWith(prefix) && filter.shows(change.key());
    }

    /** Whether this watcher gets a later change of the same transaction. Only a watcher with hidden keys has to look ahead for that. */
    private boolean isFollowed(Change change, LongFunction<@Nullable Change> changes) {
        Change latest = change;
        while (!latest.key().startsWith(prefix) || latest.isFollowedUnder(prefix)) {
            latest = filter.showsAll() ? null : changes.apply(latest.revision() + 1);
            if (latest == null || wants(latest)) { // if the change is forgotten, the watcher is cut off there
                return true;
            }
        }
        return false;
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

    /**
     * Adds the change to the batch, and reserves its memory until the client has read it. Returns false if there is no
     * demand, no memory, or no room in the batch.
     *
     * @param room the memory that a batch of several changes may take
     * @param changes finds a change by its revision
     */
    boolean collect(Change change, long room, LongFunction<@Nullable Change> changes) {
        long bytes = OVERHEAD_BYTES + change.contentBytes();
        if (batch.isEmpty()) {
            if (!hasDemand()) {
                return false;
            }
            releaseIfRead();
        } else if (batchBytes + bytes > Math.min(MAX_BATCH_BYTES, room / COPIES)) {
            return false;
        }
        if (!reserve(change, bytes)) {
            return false;
        }
        batch.add(new WatchEvent.Changed(change, isFollowed(change, changes)));
        batchBytes += bytes;
        shown = change.revision();
        pass(shown);
        return true;
    }

    private boolean reserve(Change change, long bytes) {
        if (largeEvents == null || bytes <= MAX_BATCH_BYTES) {
            return unread.takeForEvent(COPIES * bytes);
        }
        held = largeEvents.hold(change, COPIES * bytes); // such a change is alone in its batch
        if (held != null && !unread.takeForEvent(Watches.SLICE_BYTES)) {
            releaseLargeEvent();
        }
        return held != null;
    }

    void releaseLargeEvent() {
        if (held != null) {
            held.release();
            held = null;
        }
    }

    boolean hasBatch() {
        return !batch.isEmpty();
    }

    /** Emits the collected changes, if there are any. */
    void emitBatch(EncodedChanges shared) {
        if (hasBatch()) {
            WatchEvent full = new WatchEvent.Batch(batch, held == null ? shared : held.encoded());
            batch = new ArrayList<>();
            batchBytes = 0;
            sink.next(full);
            releaseIfRead(); // if the subscriber has demand left, no request may follow
        }
    }

    /** Releases the memory of the emitted events if the client has read them, which it shows by asking for more. */
    void releaseIfRead() {
        if (hasDemand() && !hasBatch()) {
            unread.clear();
            releaseLargeEvent();
            sweepsSinceTold = 0;
            sweepsBehindHistory = 0;
        }
    }

    /** Any thread. */
    void close() {
        unread.close();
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

    /** Counts a sweep behind the history, and returns whether the client has read nothing for so many of them. */
    boolean sweepBehindHistory(int maxSweeps) {
        return !hasDemand() && ++sweepsBehindHistory >= maxSweeps;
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
