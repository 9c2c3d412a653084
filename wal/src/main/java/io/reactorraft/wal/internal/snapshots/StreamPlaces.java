package io.reactorraft.wal.internal.snapshots;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/**
 * Limits how many snapshots are read or written at a time, and queues the others. A place that is freed goes to the
 * first in the line.
 *
 * <p>A quarter of the places is kept from reads, and a quarter from writes. Otherwise two members could fill all places with snapshots that
 * they send to each other, and neither could receive one.
 *
 * <p>Used on the store's thread alone.
 */
public final class StreamPlaces {
    /** Writes that have given their place up. Each keeps a file, a buffer, and perhaps a thread that its state machine blocks. */
    static final int MAX_PARKED_WRITES = 64;

    private final int places;
    private final Set<Turn> line = new LinkedHashSet<>();
    private final Set<Turn> parkedWrites = new LinkedHashSet<>();
    private int reads;
    private int writes;

    public StreamPlaces(int places) {
        this.places = places;
    }

    /** One stream's claim to a place. */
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

        /** Whether the stream has ended. A cancel may overtake its other steps. */
        public boolean isOver() {
            return isOver;
        }
    }

    /** Completes the sink once the stream has a place. A stream that has ended is never answered. */
    public void await(Turn turn, MonoSink<Void> sink) {
        if (turn.hasPlace) {
            sink.success();
        } else if (!turn.isOver) {
            turn.waiter = sink;
            line.add(turn);
            serve();
        }
    }

    /** Gives the stream's place to others, until the stream waits for one again. */
    public void free(Turn turn) {
        if (turn.hasPlace && (turn.isRead || (parkedWrites.size() < MAX_PARKED_WRITES && parkedWrites.add(turn)))) {
            count(turn, false);
            serve();
        }
    }

    /** The stream needs no place any more. */
    public void end(Turn turn) {
        turn.isOver = true;
        line.remove(turn);
        parkedWrites.remove(turn);
        if (turn.hasPlace) {
            count(turn, false);
            serve();
        }
    }

    /** Tells all that wait that they never get a place. */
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
        // A write that goes on comes first, because its sender may give up.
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
