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
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/**
 * The outbound link to one peer. It dials the peer, and redials after each lost connection, until it is released. At
 * most one attempt is under way at any time.
 *
 * <p>While no connection stands, messages are dropped at once: what waited for a dead peer would be stale when it comes
 * back, and Raft has better to send by then.
 *
 * <p><b>Threads.</b> {@link #send}, {@link #session}, {@link #status} and {@link #groups} may be used from any thread;
 * everything else runs on the control loop, and so do the reports to the receivers.
 */
final class PeerLink {

    /** A connection that stood for so many of the shortest waits may be dialled again without one. */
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

    // All below belongs to the control loop. Each attempt and each wait has a ticket; a late answer to an older one
    // means nothing any more.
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
        backoff =
                new Backoff(wiring.config().minRedialDelay(), wiring.config().maxRedialDelay(), new SplittableRandom());
    }

    /** The groups that name this peer; none: only a connection of its own holds it. */
    Set<String> groups() {
        return groups.named();
    }

    /** The connection that stands; null: none does. */
    @Nullable
    OutboundSession session() {
        PeerConnection current = active;
        return current == null ? null : current.session();
    }

    /**
     * Whether nothing passes for the group because one side refuses the other. It is asked seldom then, and may have come to another
     * mind; who asks something of it is to hear the verdict of now.
     */
    boolean isRefused(String groupId) {
        return active == null ? refused : groups.objectionTo(groupId) != null;
    }

    /**
     * Why one side has no verdict for the group yet, if several groups share this link and the link will learn of the verdict
     * by itself. Otherwise null.
     */
    @Nullable
    Refusal awaitedStart(String groupId) {
        OutboundSession current = session();
        boolean learnsOfIt = current == null ? refused : current.remote().getByGroup();
        return learnsOfIt ? groups.awaitedStart(groupId, current != null) : null;
    }

    boolean isAt(String address) {
        return addresses.contains(address);
    }

    List<String> namedAddresses() {
        return addresses.named();
    }

    /** Where the peer is reached, else where it should be; null where nobody said. */
    @Nullable
    String address() {
        OutboundSession current = session();
        return current != null ? current.address() : addresses.current();
    }

    /** Asks the peer where it stands, soon. */
    void ask() {
        OutboundSession current = session();
        if (current != null) { // the next connection is asked at once
            prober.askSoon(current);
        }
    }

    void send(String groupId, Message message) {
        sender.send(active, groupId, message);
    }

    PeerStatus status(String groupId) {
        return health.status(peerId, groupId, address(), active == null ? null : groups.objectionTo(groupId));
    }

    /**
     * Where the group says that the peer is to be found. A connection to anywhere else is replaced, in order, once the
     * peer was found to answer at the new address.
     */
    void locate(List<String> named) {
        if (released || !addresses.name(named)) {
            return;
        }
        cancelAttempt();
        awake = false;
        backoff.reset();
        dial();
    }

    /** Tells the group, which has only now named the peer, what the others know already. */
    void introduceTo(String groupId) {
        OutboundSession current = session();
        boolean isOpen = current != null && groups.objectionTo(groupId) == null;
        wiring.groups().record(Metric.PEER_UP, groupId, peerId, isOpen ? 1 : 0);
        if (current != null && isOpen && current.answerer().tellsDataId(groupId)) {
            wiring.groups().met(groupId, current.answerer());
        }
    }

    /**
     * The group has other members now, and may have another verdict on this peer. Returns whether nothing is to pass any more, for any
     * group.
     */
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
            if (session.remote().getByGroup()) {
                greetings.greetAgain();
            } else { // a member up to release 0.2, which is greeted once and told nothing of single groups
                current.updateObjections(wiring.handshake().judgeAgain(session));
                groups.connected(current.session(), false);
            }
        }
        return false;
    }

    /** To be told when a group of ours has come or gone, or one of the peer's has. */
    Greetings greetings() {
        return greetings;
    }

    /** The peer dialled us, so it is there. If it was started anew, what we are connected to is there no more. */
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

    /** Lets what waits out, and dials anew. */
    void hangUp() {
        PeerConnection current = active;
        if (current != null) {
            current.closeGracefully();
        }
    }

    /** The peer's connection to us is gone. */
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

    /** Dials without a pause, unless a connection stands or is being made. */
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
     * Dials where the peer should be; while a connection stands, only to find out whether it is there. Dials nobody before a group has
     * joined, which then calls {@link #dialNow}.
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
        // The attempt may end before the field is set, but what follows comes by way of the control loop, busy here.
        attempt = wiring.dialler()
                .dial(address, peerId, purpose, null)
                .subscribe(
                        established -> wiring.loops().execute(() -> answered(established, purpose, mine)),
                        error -> wiring.loops().execute(() -> failed(error, mine)),
                        null,
                        LateErrors.ignored(Context.empty())); // it may fail as it is cancelled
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
            // The members changed since it was judged, and nobody might judge it again.
            established.connection().dispose();
            failed(new Handshake.RefusedException(established.address(), since), ticketOfIt);
        } else if (purpose == Purpose.MESSAGES) {
            connected(established.withObjections(since));
            if (!since.keySet().equals(established.objections().keySet())
                    || wiring.handshake().isOutdated(established.handshake())) {
                greetings.greetAgain(); // a group has come, or changed its mind since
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
            } else { // only another address refuses us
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
        // What was on its way may or may not have arrived.
        sender.reportUnreachable();
        reportGone(process.disconnected());
        cancelAttempt();
        // Else a process and its successor, whose connections take each other's place, would dial in turns without a
        // pause.
        wasStable = gone.age().compareTo(wiring.config().minRedialDelay().multipliedBy(STABLE_AFTER_DELAYS)) >= 0;
        if (moved || !log.wasLastConnectionBrief()) {
            dialNow(); // the connection broke, or the process behind it ended: the groups want to know which
        } else if (wasStable) {
            dialAtOnce(); // and goes on with longer waits, should it break again and again
        } else {
            redialLater(false);
        }
    }

    /** Lets what waits out, up to the grace, and never dials again. Completes when nothing of it is left. */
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
