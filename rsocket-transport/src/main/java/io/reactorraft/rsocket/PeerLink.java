package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.rsocket.internal.frames.Batch;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.Lane;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.network.Addresses;
import io.reactorraft.rsocket.internal.network.Backoff;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport.Refusal;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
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

    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** From so many connections on that stood only briefly, one after another, they are no longer told of singly. */
    private static final int FLAPPING = 3;

    /** A connection that stood for so many of the shortest waits may be dialled again without one. */
    private static final int WAITS_STOOD = 5;

    private static final String CLOSED = "connection closed";

    private final String peerId;
    private final Wiring wiring;
    private final PeerGroups groups;
    private final Greetings greetings;
    private final AtomicLong nextReportNanos = new AtomicLong(System.nanoTime());
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final Addresses addresses = new Addresses();
    private final PeerHealth health = new PeerHealth();
    private final PeerProcess process = new PeerProcess();
    private final Prober prober;
    private volatile @Nullable PeerConnection way;
    private volatile boolean refused;

    // All below belongs to the control loop. Each attempt and each wait has a ticket; a late answer to an older one
    // means nothing any more.
    private final Backoff backoff;
    private @Nullable Disposable attempt;
    private int briefConnections;
    private boolean stoodForAWhile = true;
    private long ticket;
    private boolean awake;
    private boolean moving;
    private boolean released;

    PeerLink(String peerId, Wiring wiring) {
        this.peerId = peerId;
        this.wiring = wiring;
        groups = new PeerGroups(peerId, wiring);
        greetings = new Greetings(peerId, wiring, groups);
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
    WelcomedConnection session() {
        PeerConnection standing = way;
        return standing == null ? null : standing.session();
    }

    /**
     * Whether nothing passes for the group because one side refuses the other. It is asked seldom then, and may have come to another
     * mind; who asks something of it is to hear the verdict of now.
     */
    boolean isRefused(String groupId) {
        return way == null ? refused : groups.objectionTo(groupId) != null;
    }

    /**
     * Why one side has no verdict for the group yet, if several groups share this link and the link will learn of the verdict
     * by itself. Otherwise null.
     */
    @Nullable
    Refusal awaitedStart(String groupId) {
        WelcomedConnection standing = session();
        boolean learnsOfIt = standing == null ? refused : standing.remote().getByGroup();
        return learnsOfIt ? groups.awaitedStart(groupId, standing != null) : null;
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
        WelcomedConnection standing = session();
        return standing != null ? standing.address() : addresses.current();
    }

    /** Asks the peer where it stands, soon. */
    void ask() {
        WelcomedConnection standing = session();
        if (standing != null) { // the next connection is asked at once
            prober.askSoon(standing);
        }
    }

    PeerStatus status(String groupId) {
        return health.status(peerId, groupId, address(), way == null ? null : groups.objectionTo(groupId));
    }

    /** Hands the message to the connection, or drops it and says so. Any thread; never waits. */
    void send(String groupId, Message message) {
        PeerConnection standing = way;
        boolean tooLarge = Batch.sizeOf(message) > wiring.config().maxMessageBytes();
        ByteString dataId = wiring.groups().dataId(groupId);
        boolean isRefused =
                groups.objectionTo(groupId) != null || (standing != null && !standing.knowsAs(groupId, dataId));
        if (standing != null && !isRefused && !tooLarge && standing.offer(groupId, dataId, message)) {
            return;
        }
        Lane lane = Lane.of(message);
        wiring.groups().record(lane.dropped(), groupId, peerId, 1);
        if (tooLarge) {
            wiring.warn(
                    "too large for " + peerId,
                    "dropped a " + message.getType() + " of " + Batch.sizeOf(message) + " bytes to '" + peerId
                            + "': more than maxMessageBytes="
                            + wiring.config().maxMessageBytes());
        }
        if (standing != null && isRefused) {
            if (groups.reportIsDue(groupId)) {
                wiring.loops().execute(() -> wiring.groups().unreachable(groupId, peerId));
            }
        } else if (standing == null ? reportIsDue() : standing.lane(lane).firstOverflow()) {
            wiring.loops().execute(() -> {
                reportUnreachable();
                if (!groups().contains(groupId)) {
                    wiring.groups().unreachable(groupId, peerId);
                }
            });
        }
    }

    /** Every group asks for much while a peer is down; one report for each redial is enough for all of it. */
    private boolean reportIsDue() {
        long due = nextReportNanos.get();
        long now = System.nanoTime();
        long next = now + wiring.config().minRedialDelay().toNanos();
        return now - due >= 0 && nextReportNanos.compareAndSet(due, next);
    }

    private void reportUnreachable() {
        groups().forEach(groupId -> wiring.groups().unreachable(groupId, peerId));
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
        WelcomedConnection standing = session();
        boolean isOpen = standing != null && groups.objectionTo(groupId) == null;
        wiring.groups().record(Metric.PEER_UP, groupId, peerId, isOpen ? 1 : 0);
        if (standing != null && isOpen && standing.answerer().tellsDataId(groupId)) {
            wiring.groups().met(groupId, standing.answerer());
        }
    }

    /**
     * The group has other members now, and may have another verdict on this peer. Returns whether nothing is to pass any more, for any
     * group.
     */
    boolean judgeAgain(String groupId) {
        PeerConnection standing = way;
        if (standing == null || wiring.groups().find(groupId) == null) {
            return false;
        }
        WelcomedConnection session = standing.session();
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
                greetings.greetAnew();
            } else { // a member up to release 0.2, which is greeted once and told nothing of single groups
                standing.judged(wiring.handshake().judgeAgain(session));
                groups.connected(standing.session(), false);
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
        PeerConnection standing = way;
        boolean anew =
                standing != null && !standing.session().remote().getBootId().equals(bootId);
        addresses.tell(peer.getAddressesList(), standing == null || anew);
        if (standing != null && anew) {
            standing.session().connection().dispose();
            lost(standing, "it was restarted");
        }
        if (way != null && groups.isAnyRefused()) {
            greetings.greetAnew();
        }
        dialNow();
    }

    /** Lets what waits out, and dials anew. */
    void hangUp() {
        PeerConnection standing = way;
        if (standing != null) {
            standing.finish();
        }
    }

    /** The peer's connection to us is gone. */
    void left() {
        reportGone(process.left());
        if (process.isInDoubt() && stoodForAWhile) {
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
        if (attempt == null && way == null) {
            dial();
        }
    }

    /**
     * Dials where the peer should be; while a connection stands, only to find out whether it is there. Dials nobody before a group has
     * joined, which then calls {@link #dialNow}.
     */
    private void dial() {
        String address = addresses.current();
        PeerConnection standing = way;
        boolean fine = standing != null && addresses.contains(standing.session().address());
        if (released || fine || address == null || !wiring.groups().hasJoined()) {
            return;
        }
        long mine = ++ticket;
        Purpose purpose = standing == null ? Purpose.MESSAGES : Purpose.REQUESTS;
        // The attempt may end before the field is set, but what follows comes by way of the control loop, busy here.
        attempt = wiring.dialler()
                .dial(address, peerId, purpose, null)
                .subscribe(
                        established -> wiring.loops().execute(() -> answered(established, purpose, mine)),
                        error -> wiring.loops().execute(() -> failed(error, mine)),
                        null,
                        LateErrors.ignored(Context.empty())); // it may fail as it is cancelled
    }

    private void answered(WelcomedConnection established, Purpose purpose, long ticketOfIt) {
        if (ticketOfIt != ticket) {
            established.connection().dispose();
            return;
        }
        attempt = null;
        PeerConnection standing = way;
        Map<String, Objection> since = wiring.handshake().judgeAgain(established);
        if (!since.isEmpty() && since.keySet().containsAll(wiring.groups().joined())) {
            // The members changed since it was judged, and nobody might judge it again.
            established.connection().dispose();
            failed(new Handshake.RefusedException(established.address(), since), ticketOfIt);
        } else if (purpose == Purpose.MESSAGES) {
            connected(established.judged(since));
            if (!since.keySet().equals(established.objections().keySet())
                    || wiring.handshake().isOutdated(established.welcome())) {
                greetings.greetAnew(); // a group has come, or changed its mind since
            }
        } else {
            established.connection().dispose();
            if (standing != null) {
                moving = true;
                standing.finish();
            }
        }
    }

    private void connected(WelcomedConnection established) {
        awake = false;
        PeerConnection opened = new PeerConnection(established, wiring.config());
        opened.open(() -> wiring.loops().execute(greetings::greetAnew));
        FrameConnection connection = established.connection();
        connection
                .onClose()
                .subscribe(
                        null,
                        error -> wiring.loops().execute(() -> lost(opened, reason(error))),
                        () -> wiring.loops().execute(() -> lost(opened, CLOSED)));
        health.connected();
        refused = false;
        way = opened;
        reportGone(process.connected(established.remote().getBootId()));
        if (briefConnections < FLAPPING && !groups().isEmpty()) {
            wiring.log().forget("unreachable " + peerId);
            LOG.info("'{}' is connected to '{}' at {}", wiring.selfId(), peerId, established.address());
        }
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
        health.failed(reason(error), way != null);
        reportGone(process.missed(error instanceof Dialler.DialException dialled && dialled.isNobodyThere()));
        refused = error instanceof Handshake.RefusedException && way == null;
        boolean isFinal = false;
        if (error instanceof Handshake.RefusedException refusal) {
            if (way == null) {
                groups.judged(refusal.objections(), refusal.address());
            } else { // only another address refuses us
                groups.tell(refusal.objections(), refusal.address());
            }
            isFinal = refusal.objections().values().stream()
                    .noneMatch(each -> each.refusal().isNotYet());
        } else {
            wiring.warn(kind("unreachable"), "'" + peerId + "' is not connected: " + error.getMessage());
        }
        if (awake) {
            awake = false;
            dial();
        } else {
            redialLater(isFinal);
        }
    }

    /** Whom no group names shares a kind with all others like it: anybody who connects may claim to be one of them. */
    private String kind(String what) {
        return groups().isEmpty() ? what + " stranger" : what + " " + peerId;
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
        if (way != gone) {
            return;
        }
        way = null;
        greetings.connected(null);
        health.failed(reason, false);
        groups().forEach(groupId -> wiring.groups().record(Metric.PEER_UP, groupId, peerId, 0));
        if (released) {
            ended.tryEmitEmpty();
            return;
        }
        boolean moved = moving;
        moving = false;
        tellOfLoss(gone, reason, moved);
        // What was on its way may or may not have arrived.
        reportUnreachable();
        reportGone(process.disconnected());
        cancelAttempt();
        // Else a process and its successor, whose connections take each other's place, would dial in turns without a
        // pause.
        stoodForAWhile = gone.age().compareTo(wiring.config().minRedialDelay().multipliedBy(WAITS_STOOD)) >= 0;
        if (moved || briefConnections == 0) {
            dialNow(); // the connection broke, or the process behind it ended: the groups want to know which
        } else if (stoodForAWhile) {
            dialAtOnce(); // and goes on with longer waits, should it break again and again
        } else {
            redialLater(false);
        }
    }

    private void tellOfLoss(PeerConnection gone, String reason, boolean moved) {
        if (moved) {
            LOG.info("'{}' moves from {} to {}", peerId, gone.session().address(), addresses.current());
            return;
        }
        boolean brief = gone.age().compareTo(wiring.config().keepAliveTimeout()) < 0;
        briefConnections = brief ? briefConnections + 1 : 0;
        String line = "'" + wiring.selfId() + "' lost '" + peerId + "' at "
                + gone.session().address() + ": " + reason;
        // A peer that stops or was removed closes in order. If it is still needed and is away, the next dial warns.
        boolean isOrderly = reason.equals(CLOSED);
        if (isOrderly && groups().isEmpty()) {
            wiring.log().info(kind("lost"), line);
        } else if (briefConnections >= FLAPPING || groups().isEmpty()) {
            wiring.warn(kind("flapping"), line);
        } else if (isOrderly) {
            LOG.info(line);
        } else {
            LOG.warn(line);
        }
    }

    private static String reason(Throwable error) {
        if (error instanceof ClosedChannelException) {
            return CLOSED;
        }
        return error.getMessage() == null ? error.toString() : error.getMessage();
    }

    /** Lets what waits out, up to the grace, and never dials again. Completes when nothing of it is left. */
    Mono<Void> release() {
        if (!released) {
            released = true;
            cancelAttempt();
            PeerConnection standing = way;
            if (standing == null) {
                ended.tryEmitEmpty();
            } else {
                standing.finish();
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
