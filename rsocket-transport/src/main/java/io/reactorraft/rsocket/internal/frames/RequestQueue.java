package io.reactorraft.rsocket.internal.frames;

import io.reactorraft.spi.Transport.NotSentException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * The requests that wait for one connection, because its socket is full or too many requests are outstanding.
 *
 * <p>Requests enter the connection in portions, and the next portion follows once the previous one is written. So a burst of requests never
 * fills the connection, and requests and appends take turns. {@link Lane#CONTROL} overtakes both.
 *
 * <p><b>Order.</b> Requests submitted with {@link #ahead} are sent first. The other requests of each group are sent in order, and the
 * groups take turns, so that a burst in one group does not stall the other groups.
 *
 * <p><b>Threads.</b> Any thread may subscribe and cancel. Requests are sent on the connection's event loop.
 */
public final class RequestQueue {

    /** After this many bytes of requests (one portion), the queue waits until the connection has written them. */
    public static final long PORTION_BYTES = FrameConnection.CONGESTED_BYTES / 2;

    /** Each request counts as at least this many bytes, so that the limits on bytes also limit the number of requests. */
    private static final int MIN_REQUEST_BYTES = 256;

    private final FrameConnection connection;
    private final String address;
    private final int maxOutstanding;
    private final long maxHeldBytes;

    // These fields are guarded by this object's lock.
    private final Set<Turn> ahead = new LinkedHashSet<>();
    private final Map<String, Set<Turn>> byGroup = new LinkedHashMap<>();
    private long heldBytes;
    private int outstanding;
    private boolean isDraining;

    /** The bytes of requests sent since the queue last waited for the connection to write them. Used only on the event loop. */
    private long portionBytes;

    private enum Phase {
        NEW,
        WAITING,
        OUTSTANDING,
        OVER
    }

    /** One request in the queue. Guarded by the queue's lock. */
    private static final class Turn {
        private final @Nullable String groupId; // null for a priority request
        private final int heldBytes;
        private Phase phase = Phase.NEW;
        private @Nullable MonoSink<Void> begins;

        Turn(@Nullable String groupId, int heldBytes) {
            this.groupId = groupId;
            this.heldBytes = heldBytes;
        }

        MonoSink<Void> begins() {
            return Objects.requireNonNull(begins);
        }
    }

    public RequestQueue(FrameConnection connection, String address, int maxOutstanding, long maxHeldBytes) {
        this.connection = connection;
        this.address = address;
        this.maxOutstanding = maxOutstanding;
        this.maxHeldBytes = maxHeldBytes;
        connection.onClose().subscribe(null, lost -> refuseWaiting(), this::refuseWaiting);
    }

    /** Queues a request of the given size, with priority over all requests that were submitted with {@link #inTurn}. */
    public <T> Mono<T> ahead(int bytes, Mono<T> request) {
        return admit(null, Math.max(bytes, MIN_REQUEST_BYTES), request);
    }

    /**
     * Queues a request behind the others of its group. Its body is created only when it is sent, so it counts as zero bytes towards
     * {@code maxHeldBytes}. The caller must therefore limit how many such requests it queues.
     */
    public <T> Mono<T> inTurn(String groupId, Mono<T> request) {
        return admit(groupId, 0, request);
    }

    private <T> Mono<T> admit(@Nullable String groupId, int bytes, Mono<T> request) {
        return Mono.using(
                () -> new Turn(groupId, bytes),
                turn -> Mono.<Void>create(begins -> enter(turn, begins)).then(request),
                this::leave);
    }

    private void enter(Turn turn, MonoSink<Void> begins) {
        if (!add(turn, begins)) {
            begins.error(new NotSentException(
                    "more than maxQueuedBytes=" + maxHeldBytes + " bytes of requests wait for " + address));
        } else if (connection.isDisposed()) { // checked after adding, so that a concurrent close misses no request
            refuseWaiting();
        } else {
            drainSoon();
        }
    }

    private synchronized boolean add(Turn turn, MonoSink<Void> begins) {
        if (heldBytes + turn.heldBytes > maxHeldBytes) {
            return false;
        }
        if (turn.phase == Phase.NEW) { // otherwise it was cancelled during the subscription
            turn.phase = Phase.WAITING;
            turn.begins = begins;
            heldBytes += turn.heldBytes;
            lineOf(turn).add(turn);
        }
        return true;
    }

    private Set<Turn> lineOf(Turn turn) {
        return turn.groupId == null ? ahead : byGroup.computeIfAbsent(turn.groupId, id -> new LinkedHashSet<>());
    }

    private void leave(Turn turn) {
        synchronized (this) {
            if (turn.phase == Phase.WAITING) {
                remove(turn);
            } else if (turn.phase == Phase.OUTSTANDING) {
                outstanding--;
            }
            turn.phase = Phase.OVER;
        }
        drainSoon();
    }

    private void remove(Turn turn) {
        Set<Turn> line = lineOf(turn);
        line.remove(turn);
        heldBytes -= turn.heldBytes;
        if (line.isEmpty() && turn.groupId != null) {
            byGroup.remove(turn.groupId);
        }
    }

    private void drainSoon() {
        synchronized (this) {
            if (isDraining || !mayBegin()) {
                return;
            }
            isDraining = true;
        }
        connection.execute(this::drain);
    }

    private boolean mayBegin() {
        return outstanding < maxOutstanding && !(ahead.isEmpty() && byGroup.isEmpty());
    }

    /** Sends about {@link #PORTION_BYTES} of requests. On a closing connection, they stay queued and are rejected once it has closed. */
    private void drain() {
        try {
            while (portionBytes < PORTION_BYTES) {
                Turn turn = connection.isDisposed() ? null : next();
                if (turn == null) {
                    return;
                }
                long before = connection.backlogBytes(); // the backlog cannot shrink during this task
                turn.begins().success();
                portionBytes += Math.max(connection.backlogBytes() - before, MIN_REQUEST_BYTES);
            }
            portionBytes = 0;
            connection.afterBacklog(this::drain);
        } catch (Throwable broken) { // e.g. out of direct memory. A stuck queue must not look healthy
            connection.fail(broken);
        }
    }

    /** Removes and returns the next request. If none can be sent, ends the drain and returns null. */
    private synchronized @Nullable Turn next() {
        if (!mayBegin()) {
            isDraining = false;
            return null;
        }
        Turn turn = (ahead.isEmpty() ? nextLine() : ahead).iterator().next();
        remove(turn);
        turn.phase = Phase.OUTSTANDING;
        outstanding++;
        return turn;
    }

    /** Returns the queue of the next group, in round-robin order. */
    private Set<Turn> nextLine() {
        Iterator<Map.Entry<String, Set<Turn>>> groups = byGroup.entrySet().iterator();
        Map.Entry<String, Set<Turn>> first = groups.next();
        String groupId = first.getKey();
        Set<Turn> line = first.getValue();
        groups.remove();
        byGroup.put(groupId, line);
        return line;
    }

    private void refuseWaiting() {
        List<Turn> waiting = new ArrayList<>();
        synchronized (this) {
            waiting.addAll(ahead);
            byGroup.values().forEach(waiting::addAll);
            for (Turn turn : waiting) {
                remove(turn);
                turn.phase = Phase.OVER;
            }
        }
        waiting.forEach(turn -> turn.begins().error(new NotSentException("not connected to " + address)));
    }
}
