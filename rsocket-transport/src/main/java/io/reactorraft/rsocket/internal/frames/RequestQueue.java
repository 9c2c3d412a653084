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
 * <p>Requests enter the connection in portions, and the next portion follows once the socket has taken the last one. So a burst of
 * requests never fills the connection, and requests and appends take turns. {@link Lane#CONTROL} overtakes both.
 *
 * <p><b>Order.</b> Requests that go {@link #ahead} leave first. The other requests of one group leave in their order, and the groups take
 * turns, so that a burst in one group does not stall the other groups.
 *
 * <p><b>Threads.</b> Any thread may subscribe and cancel. Requests are sent on the connection's event loop.
 */
public final class RequestQueue {

    /** No further request joins a portion that has so many bytes. */
    public static final long PORTION_BYTES = FrameConnection.CONGESTED_BYTES / 2;

    /** Each request counts as at least so many bytes, so that the limits on bytes also limit the number of requests. */
    private static final int MIN_REQUEST_BYTES = 256;

    private final FrameConnection connection;
    private final String address;
    private final int maxOutstanding;
    private final long maxHeldBytes;

    // These are guarded by this.
    private final Set<Turn> ahead = new LinkedHashSet<>();
    private final Map<String, Set<Turn>> byGroup = new LinkedHashMap<>();
    private long heldBytes;
    private int outstanding;
    private boolean isDraining;

    /** Belongs to the event loop. */
    private long portionBytes;

    private enum Phase {
        NEW,
        WAITING,
        OUTSTANDING,
        OVER
    }

    /** The place of one request. Guarded by the queue. */
    private static final class Turn {
        private final @Nullable String groupId; // null: the request goes ahead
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

    /** Subscribes to a request that holds so many bytes while it waits, before all requests that wait {@link #inTurn}. */
    public <T> Mono<T> ahead(int bytes, Mono<T> request) {
        return admit(null, Math.max(bytes, MIN_REQUEST_BYTES), request);
    }

    /** Subscribes to a request when its turn has come. It has no body before then, and its caller limits how many wait. */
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
        } else if (connection.isDisposed()) { // added first, checked second: none is forgotten at the end
            refuseWaiting();
        } else {
            drainSoon();
        }
    }

    private synchronized boolean add(Turn turn, MonoSink<Void> begins) {
        if (heldBytes + turn.heldBytes > maxHeldBytes) {
            return false;
        }
        if (turn.phase == Phase.NEW) { // else it was cancelled at its subscription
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

    /** A connection that closes takes no more, and the requests that still wait are refused once it is closed. */
    private void drain() {
        try {
            while (portionBytes < PORTION_BYTES) {
                Turn turn = connection.isDisposed() ? null : next();
                if (turn == null) {
                    return;
                }
                long before = connection.backlogBytes(); // nothing is written during this task
                turn.begins().success();
                portionBytes += Math.max(connection.backlogBytes() - before, MIN_REQUEST_BYTES);
            }
            portionBytes = 0;
            connection.afterBacklog(this::drain);
        } catch (Throwable broken) { // out of direct memory, for instance: a queue that is stuck must not look alive
            connection.fail(broken);
        }
    }

    /** Takes the request whose turn has come. If there is none, the drain is over. */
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

    /** The line of the first group, which moves behind the other groups. */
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
