package io.reactorraft.wal.internal.snapshots;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/**
 * Limits how many snapshots are read or written concurrently. Each active stream holds a slot, and the others wait in order.
 *
 * <p>Reads and writes may each use only three quarters of the slots. Otherwise two members could fill all their slots with snapshots that
 * they send to each other, and neither could receive one. Used only on the snapshot store's thread.
 */
public final class StreamPlaces {
    /**
     * Limits the stalled writes that have released their concurrency slot. Each still holds a file, a buffer, and possibly a blocked
     * thread.
     */
    static final int MAX_PARKED_WRITES = 64;

    private final int places;
    private final Set<Turn> line = new LinkedHashSet<>();
    private final Set<Turn> parkedWrites = new LinkedHashSet<>();
    private int reads;
    private int writes;

    public StreamPlaces(int places) {
        this.places = places;
    }

    /** One stream's request for a concurrency slot. */
    public static final class Turn {
        private final boolean isRead;
        private @Nullable MonoSink<Void> waiter;
        private boolean hasPlace;
        private boolean isOver;

        public Turn(boolean isRead) {
            this.isRead = isRead;
        }

        public boolean hasPlace() {
            return hasPlace;
        }

        /** Whether the stream has ended. A cancellation may be processed before the stream's other steps. */
        public boolean isOver() {
            return isOver;
        }
    }

    /** Completes the sink once the stream has a concurrency slot. The sink of a stream that has ended is never signalled. */
    public void await(Turn turn, MonoSink<Void> sink) {
        if (turn.hasPlace) {
            sink.success();
        } else if (!turn.isOver) {
            turn.waiter = sink;
            line.add(turn);
            serve();
        }
    }

    /** Releases the concurrency slot of a stalled stream, which may request one again later. */
    public void free(Turn turn) {
        if (turn.hasPlace && (turn.isRead || (parkedWrites.size() < MAX_PARKED_WRITES && parkedWrites.add(turn)))) {
            count(turn, false);
            serve();
        }
    }

    /** Releases the stream's concurrency slot permanently. */
    public void end(Turn turn) {
        turn.isOver = true;
        line.remove(turn);
        parkedWrites.remove(turn);
        if (turn.hasPlace) {
            count(turn, false);
            serve();
        }
    }

    /** Fails all streams that are waiting for a concurrency slot. */
    public void fail(Throwable why) {
        List<Turn> waiting = List.copyOf(line);
        line.clear();
        for (Turn turn : waiting) {
            if (turn.waiter != null) {
                turn.waiter.error(why);
            }
        }
    }

    private void serve() {
        for (Turn next = next(); next != null; next = next()) {
            line.remove(next);
            parkedWrites.remove(next);
            count(next, true);
            MonoSink<Void> waiter = next.waiter;
            next.waiter = null;
            if (waiter != null) {
                waiter.success();
            }
        }
    }

    private @Nullable Turn next() {
        if (reads + writes >= places) {
            return null;
        }
        int ofOneKind = places - places / 4;
        // A resumed write has priority, because its sender may time out.
        return Stream.concat(parkedWrites.stream().filter(line::contains), line.stream())
                .filter(turn -> (turn.isRead ? reads : writes) < ofOneKind)
                .findFirst()
                .orElse(null);
    }

    private void count(Turn turn, boolean hasPlace) {
        turn.hasPlace = hasPlace;
        if (turn.isRead) {
            reads += hasPlace ? 1 : -1;
        } else {
            writes += hasPlace ? 1 : -1;
        }
    }
}
