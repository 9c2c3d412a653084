package io.reactorraft.core;

import io.reactorraft.core.Status.ProgressState;
import org.jspecify.annotations.Nullable;

/**
 * The state of the replication from a leader to one follower. Each state holds only its own data, and returns the next
 * state for an event.
 *
 * <pre>
 *   Searching ── acceptance ──▶ Streaming ── refusal, or lost connection ──▶ Searching
 *   either ── the next entry is compacted ──▶ Installing
 *   Installing ── acceptance that reaches the log ──▶ Streaming;  ── the transfer has ended ──▶ Searching
 * </pre>
 *
 * <p>The status of a member calls these states probe, replicate and snapshot.
 */
sealed interface Flow {

    ProgressState state();

    /** The index of the next entry to send. */
    long next();

    /** Whether no append may be sent until the follower answers. */
    boolean isPaused();

    /** Whether an append may have entries. */
    default boolean hasRoom() {
        return true;
    }

    /** An append has left, with so many entries and so many bytes of data. */
    Flow sent(int entries, long bytes);

    /** The follower has answered a heartbeat. */
    Flow resumed();

    /** The follower has confirmed all entries before {@code index}. Returns null if entries cannot be streamed from there. */
    @Nullable
    Streaming streamFrom(long index, long firstIndex, CoreConfig config);

    /** See {@link Progress#refuse}. Returns null if the refusal answers an append that no longer matters. */
    @Nullable
    Searching refused(long previous, long hint, long match);

    /**
     * The leader does not know where the logs meet. It sends the entries from its guess on, once, and waits for the answer.
     *
     * @param next the guess
     */
    record Searching(long next, boolean isPaused) implements Flow {

        @Override
        public ProgressState state() {
            return ProgressState.PROBE;
        }

        @Override
        public Flow sent(int entries, long bytes) {
            return new Searching(next, entries > 0);
        }

        @Override
        public Flow resumed() {
            return new Searching(next, false);
        }

        @Override
        public Streaming streamFrom(long index, long firstIndex, CoreConfig config) {
            return Streaming.from(index, config);
        }

        /** The next guess is at the hint. It lies at least one entry back, and never within what is confirmed. */
        @Override
        public @Nullable Searching refused(long previous, long hint, long match) {
            if (previous + 1 != next) {
                return null;
            }
            long lastShared = Math.max(Math.min(hint, previous - 1), match);
            return new Searching(lastShared + 1, false);
        }
    }

    /**
     * The logs meet, so the leader sends ahead until its window is full.
     *
     * <p>A full window pauses the stream. The answer to a heartbeat ends the pause for one empty append. If all that filled the window was
     * lost, the follower refuses that append.
     *
     * @param window passes from each streaming state to its successor
     */
    record Streaming(long next, boolean isPaused, Inflights window) implements Flow {

        static Streaming from(long index, CoreConfig config) {
            return new Streaming(index, false, new Inflights(config.maxInflightMessages, config.maxInflightBytes));
        }

        @Override
        public ProgressState state() {
            return ProgressState.REPLICATE;
        }

        @Override
        public boolean hasRoom() {
            return !window.isFull();
        }

        @Override
        public Flow sent(int entries, long bytes) {
            if (entries > 0) {
                window.add(next + entries - 1, bytes);
            }
            return new Streaming(next + entries, window.isFull(), window);
        }

        @Override
        public Flow resumed() {
            return new Streaming(next, false, window);
        }

        @Override
        public Streaming streamFrom(long index, long firstIndex, CoreConfig config) {
            window.freeUpTo(index - 1);
            return new Streaming(Math.max(next, index), false, window);
        }

        @Override
        public @Nullable Searching refused(long previous, long hint, long match) {
            return previous > match ? new Searching(match + 1, false) : null;
        }
    }

    /**
     * The follower needs entries that are compacted, and a snapshot is on its way to it (§7).
     *
     * @param index the last entry that the snapshot replaces
     */
    record Installing(long index) implements Flow {

        @Override
        public ProgressState state() {
            return ProgressState.SNAPSHOT;
        }

        @Override
        public long next() {
            return index + 1;
        }

        @Override
        public boolean isPaused() {
            return true;
        }

        @Override
        public Flow sent(int entries, long bytes) {
            throw new BrokenInvariantException(
                    "an append was sent to a follower that waits for the snapshot of index " + index);
        }

        @Override
        public Flow resumed() {
            return this;
        }

        /** It does not matter which snapshot has brought the follower so far, or who has sent it. */
        @Override
        public @Nullable Streaming streamFrom(long from, long firstIndex, CoreConfig config) {
            return from >= firstIndex ? Streaming.from(from, config) : null;
        }

        @Override
        public @Nullable Searching refused(long previous, long hint, long match) {
            return null;
        }

        /** The search begins paused. After a success the acceptance is on its way, and after a failure the next heartbeat is soon enough. */
        Searching ended(boolean hasArrived, long match) {
            return new Searching(Math.max(match, hasArrived ? index : 0) + 1, true);
        }
    }
}
