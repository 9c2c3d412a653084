package io.reactorraft.testkit.internal.processes;

import io.reactorraft.proto.Message;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport.Identity;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The way of a {@link DiallingGroup} to one peer. It dials again whenever the connection is lost, until it is released. */
final class DialledPeer {
    private static final long SHORTEST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String id;
    private final DiallingGroup group;
    private final SimulatedProcess process;
    private String address;
    private boolean isNamed;
    private int guestConnections;
    private SimulatedDial.@Nullable Connected way;
    private SimulatedDial.@Nullable Failure failure;
    private @Nullable Refusal lastTold;
    private @Nullable Standing standing;
    private @Nullable Duration skew;
    private Instant since;
    private boolean isDialling;
    private boolean isReleased;
    private boolean wasConnected;
    private boolean owesAnswer;
    private long waitNanos = SHORTEST_WAIT_NANOS;
    private long nextReportNanos;
    private long attempts;

    DialledPeer(String id, String address, DiallingGroup group) {
        this.id = id;
        this.address = address;
        this.group = group;
        this.process = group.process();
        this.since = process.wallClock().instant();
    }

    String address() {
        return address;
    }

    SimulatedDial.@Nullable Connected way() {
        return way;
    }

    boolean isNamed() {
        return isNamed;
    }

    boolean isRefused() {
        return way == null && failure != null && failure.refusal() != null;
    }

    /** Whether the group names the peer, or the peer is connected to this process. */
    boolean isInUse() {
        return isNamed || guestConnections > 0;
    }

    void name(String namedAddress) {
        address = namedAddress;
        if (!isNamed) {
            isNamed = true;
            group.record(Metric.PEER_UP, id, way == null ? 0 : 1);
            if (way != null) {
                group.met(way.remote());
            }
            dialNow();
        }
    }

    void unname() {
        isNamed = false;
        lastTold = null;
    }

    void arrived() {
        guestConnections++;
        wasConnected = true;
        dialNow();
    }

    void left() {
        guestConnections--;
        if (isInUse()) {
            dialNow();
        }
    }

    void dialNow() {
        waitNanos = SHORTEST_WAIT_NANOS;
        dial();
    }

    private void dial() {
        if (way == null && !isDialling && !isReleased && group.hasJoined()) {
            isDialling = true;
            attempts++;
            new SimulatedDial(group, id, this::connected, this::failed).begin(address, true);
        }
    }

    private void connected(SimulatedDial.Connected connected) {
        isDialling = false;
        if (isReleased) {
            connected.socket().close();
            return;
        }
        way = connected;
        since = process.wallClock().instant();
        wasConnected = true;
        owesAnswer = false;
        lastTold = null;
        connected.socket().onClose(this::lost);
        if (isNamed) {
            group.record(Metric.PEER_UP, id, 1);
        }
        group.met(connected.remote());
        ask();
    }

    private void failed(SimulatedDial.Failure why) {
        isDialling = false;
        failure = why;
        if (isReleased) {
            return;
        }
        if (why.isNobodyThere() && wasConnected && guestConnections == 0) {
            wasConnected = false;
            group.tell(receiver -> receiver.gone(id));
        }
        Refusal refusal = why.refusal();
        if (refusal != null && isNamed && (refusal.isNotYet() || refusal.isNewsAfter(lastTold))) {
            lastTold = refusal.isNotYet() ? null : refusal;
            if (why.isByPeer()) {
                group.tell(receiver -> receiver.refused(id, refusal));
            }
        }
        dialLater(refusal != null && !refusal.isNotYet() ? LONGEST_WAIT_NANOS : waitNanos);
    }

    private void dialLater(long nanos) {
        long attempt = attempts;
        waitNanos = Math.min(LONGEST_WAIT_NANOS, 2 * waitNanos);
        process.after(process.dice().between(nanos / 2, nanos), () -> {
            if (attempt == attempts) {
                dial();
            }
        });
    }

    private void lost() {
        Instant now = process.wallClock().instant();
        boolean wasBrief = Duration.between(since, now).toNanos() < SHORTEST_WAIT_NANOS;
        way = null;
        standing = null;
        skew = null;
        since = now;
        failure = new SimulatedDial.Failure("connection closed", false, null, false);
        if (isNamed && !isReleased) {
            group.record(Metric.PEER_UP, id, 0);
            group.tell(receiver -> receiver.unreachable(id));
        }
        if (wasBrief) {
            dialLater(waitNanos);
        } else {
            dialNow();
        }
    }

    /** Drops the message while no connection stands. */
    void send(Message message) {
        SimulatedDial.Connected open = way;
        if (open != null) {
            open.socket().send(() -> {
                if (group.isAsIn(open.sent()) && open.answerer().isAsIn(open.remote())) {
                    open.answerer().receive(message, open.sent());
                } else { // one side has rejoined, so the verdicts of this connection are about other data
                    open.socket().remote().close();
                }
            });
        } else if (process.time().now() >= nextReportNanos) {
            nextReportNanos = process.time().now() + SHORTEST_WAIT_NANOS;
            group.tell(receiver -> receiver.unreachable(id));
        }
    }

    /** Ends the connection if the last probe is not answered yet. */
    void probe() {
        if (way != null && owesAnswer) {
            way.socket().close();
        } else if (way != null) {
            owesAnswer = true;
            ask();
        }
    }

    /** Asks the peer where it stands, and what time it is. */
    void ask() {
        SimulatedDial.Connected open = way;
        if (open != null) {
            open.socket().send(() -> {
                Identity now = open.answerer().hello();
                Instant theirTime = open.answerer().process().wallClock().instant();
                open.socket().remote().send(() -> answered(now, theirTime));
            });
        }
    }

    private void answered(Identity peer, Instant theirTime) {
        owesAnswer = false;
        standing = peer.self().getStandingsCount() == 0 ? null : peer.self().getStandings(0);
        skew = Duration.between(process.wallClock().instant(), theirTime);
    }

    PeerStatus status() {
        return new PeerStatus(
                id,
                way != null,
                since,
                address,
                failure == null ? null : failure.reason(),
                failure == null ? null : since,
                skew == null ? null : Duration.ZERO,
                skew,
                standing);
    }

    void hangUp() {
        if (way != null) {
            way.socket().close();
        }
    }

    void release() {
        isReleased = true;
        hangUp();
    }
}
