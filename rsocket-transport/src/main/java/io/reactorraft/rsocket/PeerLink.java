package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.network.Addresses;
import io.reactorraft.rsocket.internal.network.Backoff;
import io.reactorraft.rsocket.internal.network.PeerProcess;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/**
 * The outbound link to one peer. It connects to the peer, and reconnects after each lost connection, until it is released. At most one
 * attempt is in progress at a time.
 *
 * <p>Messages are dropped while there is no connection. They would be stale when the peer returns, and Raft then sends current ones.
 *
 * <p><b>Threads.</b> Any thread may call {@link #send} and the methods that only read, such as {@link #session} and {@link #status}.
 * Everything else runs on the transport's control loop (a single thread), including the calls to the receivers.
 */
final class PeerLink {

    /** A connection that lasted this many times the minimum reconnect delay is reopened immediately when it is lost. */
    private static final int STABLE_AFTER_DELAYS = 5;

    private final String peerId;
    private final Wiring wiring;
    private final PeerGroups groups;
    private final Greetings greetings;
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final Addresses addresses = new Addresses();
    private final PeerHealth health = new PeerHealth();
    private final PeerProcess process = new PeerProcess();
    private final Prober prober;
    private final PeerSender sender;
    private final PeerLinkLog log;
    private volatile @Nullable PeerConnection active;
    private volatile boolean refused;

    // Only the control loop uses the fields below. Each attempt or delay gets a new ticket number, and results with an
    // older number are ignored.
    private final Backoff backoff;
    private @Nullable Disposable attempt;
    private boolean wasStable = true;
    private long ticket;
    private boolean awake;
    private boolean moving;
    private boolean released;

    PeerLink(String peerId, Wiring wiring) {
        this.peerId = peerId;
        this.wiring = wiring;
        groups = new PeerGroups(peerId, wiring);
        greetings = new Greetings(peerId, wiring, groups);
        sender = new PeerSender(peerId, wiring, groups);
        log = new PeerLinkLog(peerId, wiring, groups);
        prober = new Prober(peerId, wiring, health, groups.named());
        backoff = wiring.newBackoff();
    }

    Set<String> groups() {
        return groups.named();
    }

    /** The group no longer lists the peer. Returns whether it did. */
    boolean leave(String groupId) {
        return groups.leave(groupId);
    }

    @Nullable
    OutboundSession session() {
        PeerConnection current = active;
        return current == null ? null : current.session();
    }

    /**
     * Whether one side rejects the other for this group. The link then retries rarely, so the rejection may be stale. A request therefore
     * opens its own connection to get a current decision.
     */
    boolean isRefused(String groupId) {
        return active == null ? refused : groups.objectionTo(groupId) != null;
    }

    /**
     * Returns why the handshake has neither accepted nor rejected the group yet, if several groups share this link and the link will get
     * the decision without a separate connection. Otherwise returns null.
     */
    @Nullable
    Refusal awaitedStart(String groupId) {
        boolean isConnected = session() != null;
        return isConnected || refused ? groups.awaitedStart(groupId, isConnected) : null;
    }

    boolean isAt(String address) {
        return addresses.contains(address);
    }

    List<String> namedAddresses() {
        return addresses.named();
    }

    /** Returns the address of the open connection, or else the next address to dial, or null if no address is known. */
    @Nullable
    String address() {
        OutboundSession current = session();
        return current != null ? current.address() : addresses.current();
    }

    /** Probes the peer for its status soon. Does nothing while disconnected, because each new connection is probed immediately. */
    void ask() {
        OutboundSession current = session();
        if (current != null) {
            prober.askSoon(current);
        }
    }

    void send(String groupId, Message message) {
        sender.send(active, groupId, message);
    }

    PeerStatus status(String groupId) {
        return health.status(peerId, groupId, address(), active == null ? null : groups.objectionTo(groupId));
    }

    /** Sets the peer's addresses. A connection to any other address is closed gracefully once the peer has responded at a new address. */
    void locate(List<String> named) {
        if (released || !addresses.name(named)) {
            return;
        }
        cancelAttempt();
        awake = false;
        backoff.reset();
        dial();
    }

    /** Reports the current state of the link to a group that has just added this peer. */
    void introduceTo(String groupId) {
        OutboundSession current = session();
        boolean isOpen = current != null && groups.objectionTo(groupId) == null;
        wiring.groups().record(Metric.PEER_UP, groupId, peerId, isOpen ? 1 : 0);
        if (current != null && isOpen && current.answerer().tellsDataId(groupId)) {
            wiring.groups().met(groupId, current.answerer());
        }
    }

    /** Decides again whether the group accepts the peer, after a membership change. Returns true if all groups are now blocked. */
    boolean judgeAgain(String groupId) {
        PeerConnection current = active;
        if (current == null || wiring.groups().find(groupId) == null) {
            return false;
        }
        OutboundSession session = current.session();
        Refusal refusal = wiring.handshake().refusalOfAnswerer(groupId, session);
        Objection before = groups.objectionTo(groupId);
        boolean isRefused = refusal != null && !refusal.isNotYet();
        if (refusal != null && isRefused) {
            groups.refuse(groupId, refusal);
        }
        if (isRefused && groups.areAllRefused()) {
            return true;
        }
        if (isRefused ? before == null : before != null) {
            greetings.greetAgain();
        }
        return false;
    }

    Greetings greetings() {
        return greetings;
    }

    /** Called when the peer connects to this member. If the peer has restarted, the outbound connection is stale and is replaced. */
    void awake(Member peer, ByteString bootId) {
        reportGone(process.arrived(bootId));
        PeerConnection current = active;
        boolean restarted =
                current != null && !current.session().remote().getBootId().equals(bootId);
        addresses.tell(peer.getAddressesList(), current == null || restarted);
        if (current != null && restarted) {
            current.session().connection().dispose();
            lost(current, "it was restarted");
        }
        if (active != null && groups.isAnyRefused()) {
            greetings.greetAgain();
        }
        dialNow();
    }

    /** Closes the connection gracefully. The link then reconnects. */
    void hangUp() {
        PeerConnection current = active;
        if (current != null) {
            current.closeGracefully();
        }
    }

    /** Called when the peer's inbound connection has closed. */
    void left() {
        reportGone(process.left());
        if (process.isInDoubt() && wasStable) {
            dialAtOnce();
        }
    }

    private void reportGone(boolean gone) {
        if (gone) {
            wiring.groups().gone(groups(), peerId);
        }
    }

    /** Resets the backoff and dials immediately, unless a connection is open or being opened. */
    void dialNow() {
        backoff.reset();
        dialAtOnce();
    }

    private void dialAtOnce() {
        awake = attempt != null;
        if (attempt == null && active == null) {
            dial();
        }
    }

    /**
     * Dials the peer's current address. If a connection to an old address is open, this only checks that the peer responds at the new one.
     * Does nothing until a group is registered, which triggers {@link #dialNow}.
     */
    private void dial() {
        String address = addresses.current();
        PeerConnection current = active;
        boolean fine = current != null && addresses.contains(current.session().address());
        if (released || fine || address == null || !wiring.groups().hasJoined()) {
            return;
        }
        long mine = ++ticket;
        Purpose purpose = current == null ? Purpose.MESSAGES : Purpose.REQUESTS;
        // The callbacks run later on this same loop, so the field is set first even if the attempt ends immediately.
        attempt = wiring.dialler()
                .dial(address, peerId, purpose, null)
                .subscribe(
                        established -> wiring.loops().execute(() -> answered(established, purpose, mine)),
                        error -> wiring.loops().execute(() -> failed(error, mine)),
                        null,
                        LateErrors.ignored(Context.empty())); // the attempt may fail while it is being cancelled
    }

    private void answered(OutboundSession established, Purpose purpose, long ticketOfIt) {
        if (ticketOfIt != ticket) {
            established.connection().dispose();
            return;
        }
        attempt = null;
        PeerConnection current = active;
        Map<String, Objection> since = wiring.handshake().judgeAgain(established);
        if (!since.isEmpty() && since.keySet().containsAll(wiring.groups().joined())) {
            // The members changed during the handshake, blocking all groups. Close now, as no check may follow.
            established.connection().dispose();
            failed(new Handshake.RefusedException(established.address(), since), ticketOfIt);
        } else if (purpose == Purpose.MESSAGES) {
            connected(established.withObjections(since));
            if (!since.keySet().equals(established.objections().keySet())
                    || wiring.handshake().isOutdated(established.handshake())) {
                greetings.greetAgain(); // meanwhile, a group started or changed whether it accepts the peer
            }
        } else {
            established.connection().dispose();
            if (current != null) {
                moving = true;
                current.closeGracefully();
            }
        }
    }

    private void connected(OutboundSession established) {
        awake = false;
        PeerConnection opened = new PeerConnection(established, wiring.config());
        opened.open(() -> wiring.loops().execute(greetings::greetAgain));
        FrameConnection connection = established.connection();
        connection
                .onClose()
                .subscribe(
                        null,
                        error -> wiring.loops().execute(() -> lost(opened, PeerLinkLog.reason(error))),
                        () -> wiring.loops().execute(() -> lost(opened, PeerLinkLog.CLOSED)));
        health.connected();
        refused = false;
        active = opened;
        reportGone(process.connected(established.remote().getBootId()));
        log.connected(established.address());
        groups.connected(established, true);
        greetings.connected(opened);
        prober.watch(established);
    }

    private void failed(Throwable error, long ticketOfIt) {
        if (ticketOfIt != ticket) {
            return;
        }
        attempt = null;
        addresses.failed();
        health.failed(PeerLinkLog.reason(error), active != null);
        reportGone(process.missed(error instanceof Dialler.DialException dialled && dialled.isNobodyThere()));
        refused = error instanceof Handshake.RefusedException && active == null;
        boolean isFinal = false;
        if (error instanceof Handshake.RefusedException refusal) {
            if (active == null) {
                groups.updateObjections(refusal.objections(), refusal.address());
            } else { // the rejection came from another address, not from the open connection
                groups.tell(refusal.objections(), refusal.address());
            }
            isFinal = refusal.objections().values().stream()
                    .noneMatch(each -> each.refusal().isNotYet());
        } else {
            log.unreachable(error);
        }
        if (awake) {
            awake = false;
            dial();
        } else {
            redialLater(isFinal);
        }
    }

    private void redialLater(boolean refused) {
        long due = ++ticket;
        Runnable redial = () -> {
            if (due == ticket && attempt == null) {
                dial();
            }
        };
        wiring.loops().schedule(redial, backoff.next(refused));
    }

    private void lost(PeerConnection gone, String reason) {
        if (active != gone) {
            return;
        }
        active = null;
        greetings.connected(null);
        health.failed(reason, false);
        groups().forEach(groupId -> wiring.groups().record(Metric.PEER_UP, groupId, peerId, 0));
        if (released) {
            ended.tryEmitEmpty();
            return;
        }
        boolean moved = moving;
        moving = false;
        if (moved) {
            log.moved(gone, addresses.current());
        } else {
            log.lost(gone, reason);
        }
        // Messages in flight may or may not have arrived.
        sender.reportUnreachable();
        reportGone(process.disconnected());
        cancelAttempt();
        // Back off after a very short connection. Otherwise an old and a new process with the same member id would keep
        // replacing each other's connections in a tight loop.
        wasStable = gone.age().compareTo(wiring.config().minRedialDelay().multipliedBy(STABLE_AFTER_DELAYS)) >= 0;
        if (moved || !log.wasLastConnectionBrief()) {
            dialNow(); // quickly shows whether only the connection broke, or the peer's process has ended
        } else if (wasStable) {
            dialAtOnce(); // keeps the backoff, in case the connection keeps breaking
        } else {
            redialLater(false);
        }
    }

    /** Stops reconnecting, and sends the queued messages within the grace period. Completes when the connection is closed. */
    Mono<Void> release() {
        if (!released) {
            released = true;
            cancelAttempt();
            PeerConnection current = active;
            if (current == null) {
                ended.tryEmitEmpty();
            } else {
                current.closeGracefully();
            }
        }
        return ended.asMono();
    }

    private void cancelAttempt() {
        ticket++;
        if (attempt != null) {
            attempt.dispose();
            attempt = null;
        }
    }
}
