package io.reactorraft.internal.room;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Admits a host's snapshots in one direction: two large ones at a time, or eight small ones. The others wait in the order in which they
 * came, but a group that needs the member for a majority goes first.
 *
 * <p><b>Threads.</b> Any. Each node asks at its ticks whether its turn has come.
 */
public final class Places {
    static final int MAX_LARGE = 2;
    static final int MAX_SMALL = 8;

    /** A snapshot below this size spends most of its time in round trips and fsyncs, and takes little room. */
    static final long SMALL_BYTES = 4 << 20;

    private final List<Ticket> line = new ArrayList<>();
    private final Map<String, Long> busyUntilNanos = new HashMap<>();
    private int free = MAX_SMALL;
    private boolean hasChanged;
    private long urgentUntilNanos;
    private boolean awaitsUrgent;

    /** Joins the line for a snapshot to this peer. {@code bytes} is 0 if the size is not known. */
    public synchronized Ticket queue(String peer, long bytes) {
        Ticket ticket = new Ticket(peer, weight(bytes));
        line.add(ticket);
        hasChanged = true;
        return ticket;
    }

    /**
     * Takes a place at once, or answers a ticket that has none. Senders ask again, so there is no line. An urgent snapshot that is refused
     * keeps all others out for {@code patienceNanos}, in which its sender asks again.
     */
    public synchronized Ticket take(long bytes, boolean isUrgent, long patienceNanos, long nowNanos) {
        Ticket ticket = new Ticket("", weight(bytes));
        awaitsUrgent &= nowNanos - urgentUntilNanos < 0;
        if (ticket.weight <= free && (isUrgent || !awaitsUrgent)) {
            ticket.admit();
        } else if (isUrgent) {
            awaitsUrgent = true;
            urgentUntilNanos = nowNanos + patienceNanos;
        }
        return ticket;
    }

    private static int weight(long bytes) {
        return bytes > 0 && bytes < SMALL_BYTES ? 1 : MAX_SMALL / MAX_LARGE;
    }

    private void admitNext(long nowNanos) {
        hasChanged |= busyUntilNanos.values().removeIf(until -> nowNanos - until >= 0);
        if (hasChanged) {
            hasChanged = false;
            if (admitAll(true)) {
                admitAll(false);
            }
        }
    }

    /** No small snapshot overtakes a large one, which would else never find room. Answers whether all have found a place. */
    private boolean admitAll(boolean urgent) {
        for (Ticket ticket : line) {
            if (!ticket.hasPlace && ticket.isUrgent == urgent && !busyUntilNanos.containsKey(ticket.peer)) {
                if (ticket.weight > free) {
                    return false;
                }
                ticket.admit();
            }
        }
        return true;
    }

    /** One snapshot's place, or its position in the line. */
    public final class Ticket {
        private final String peer;
        private final int weight;
        private boolean isUrgent;
        private boolean hasPlace;

        private Ticket(String peer, int weight) {
            this.peer = peer;
            this.weight = weight;
        }

        private void admit() {
            hasPlace = true;
            free -= weight;
        }

        public boolean hasPlace(long nowNanos) {
            synchronized (Places.this) {
                admitNext(nowNanos);
                return hasPlace;
            }
        }

        /** Says whether the group needs the member for a majority. */
        public void setUrgent(boolean urgent) {
            synchronized (Places.this) {
                hasChanged |= isUrgent != urgent;
                isUrgent = urgent;
            }
        }

        /** The peer is busy. The snapshot keeps its position in the line, and none goes to that peer before this time. */
        public void waitUntil(long nanos) {
            synchronized (Places.this) {
                busyUntilNanos.put(peer, nanos);
                vacate();
            }
        }

        /** Gives the place up, or leaves the line. Idempotent. */
        public void release() {
            synchronized (Places.this) {
                line.remove(this);
                vacate();
            }
        }

        private void vacate() {
            free += hasPlace ? weight : 0;
            hasPlace = false;
            hasChanged = true;
        }
    }
}
