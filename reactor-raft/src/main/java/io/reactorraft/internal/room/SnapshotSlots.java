package io.reactorraft.internal.room;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Admits a host's snapshots in one direction: two large ones at a time, and eight small ones beside them. The others wait in the order in
 * which they came. A group that needs the member for a majority goes first, and has one more place: a large copy may take hours.
 *
 * <p><b>Threads.</b> Any. Each node asks at its ticks whether its turn has come.
 */
public final class SnapshotSlots {
    static final int MAX_LARGE = 2;
    static final int MAX_SMALL = 8;

    /** A snapshot below this size spends most of its time in round trips and fsyncs, and takes little room. */
    public static final long SMALL_BYTES = 4 << 20;

    private final Lane large = new Lane(MAX_LARGE);
    private final Lane small = new Lane(MAX_SMALL);

    /** Joins the line for a snapshot to this peer. {@code bytes} is 0 if the size is not known. */
    public synchronized Ticket queue(String peer, long bytes) {
        Ticket ticket = new Ticket(lane(bytes), peer);
        ticket.lane.line.add(ticket);
        ticket.lane.hasChanged = true;
        return ticket;
    }

    /** Takes a place at once, or answers a ticket that has none. A receiver keeps no line, since its senders ask again. */
    public synchronized Ticket take(long bytes, boolean isUrgent) {
        Ticket ticket = new Ticket(lane(bytes), "");
        ticket.isUrgent = isUrgent;
        ticket.lane.admit(ticket);
        return ticket;
    }

    private Lane lane(long bytes) {
        return bytes > 0 && bytes < SMALL_BYTES ? small : large;
    }

    /** The places for snapshots of one size, and their line. */
    private static final class Lane {
        private final int places;
        private final List<Ticket> line = new ArrayList<>();
        private final Map<Target, Long> busyUntilNanos = new HashMap<>();
        private int taken;
        private boolean hasChanged;

        Lane(int places) {
            this.places = places;
        }

        void admitNext(long nowNanos) {
            hasChanged |= busyUntilNanos.values().removeIf(until -> nowNanos - until >= 0);
            if (hasChanged) {
                hasChanged = false;
                admitAll(true);
                admitAll(false);
            }
        }

        private void admitAll(boolean urgent) {
            for (Ticket ticket : line) {
                if (!ticket.hasPlace && ticket.isUrgent == urgent && !busyUntilNanos.containsKey(ticket.target())) {
                    admit(ticket);
                }
            }
        }

        void admit(Ticket ticket) {
            ticket.hasPlace = taken < places + (ticket.isUrgent ? 1 : 0);
            taken += ticket.hasPlace ? 1 : 0;
        }
    }

    /** A peer that is busy may still have its place for an urgent snapshot. */
    private record Target(String peer, boolean isUrgent) {}

    /** One snapshot's place, or its position in the line. */
    public final class Ticket {
        private final Lane lane;
        private final String peer;
        private boolean isUrgent;
        private boolean hasPlace;

        private Ticket(Lane lane, String peer) {
            this.lane = lane;
            this.peer = peer;
        }

        private Target target() {
            return new Target(peer, isUrgent);
        }

        public boolean hasPlace(long nowNanos) {
            synchronized (SnapshotSlots.this) {
                lane.admitNext(nowNanos);
                return hasPlace;
            }
        }

        /** Says whether the group needs the member for a majority. */
        public void setUrgent(boolean urgent) {
            synchronized (SnapshotSlots.this) {
                lane.hasChanged |= isUrgent != urgent;
                isUrgent = urgent;
            }
        }

        /** The peer is busy. The snapshot keeps its position in the line, and none like it goes to that peer before this time. */
        public void waitUntil(long nanos) {
            synchronized (SnapshotSlots.this) {
                lane.busyUntilNanos.put(target(), nanos);
                vacate();
            }
        }

        /** Gives the place up, or leaves the line. Idempotent. */
        public void release() {
            synchronized (SnapshotSlots.this) {
                lane.line.remove(this);
                vacate();
            }
        }

        private void vacate() {
            lane.taken -= hasPlace ? 1 : 0;
            lane.hasChanged = true;
            hasPlace = false;
        }
    }
}
