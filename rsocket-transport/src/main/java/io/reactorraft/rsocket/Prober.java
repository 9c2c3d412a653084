package io.reactorraft.rsocket;

import io.reactorraft.proto.Probe;
import io.reactorraft.proto.ProbeReply;
import io.reactorraft.proto.Standing;
import io.reactorraft.rsocket.internal.frames.Lane;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.rsocket.internal.standings.SweepPause;
import io.reactorraft.spi.Metric;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Asks a connected peer, now and then, where its groups stand and what time it is. That tells the round trip and how far
 * its clock is off; and a peer that owes an answer for too long is dead, or as good as dead, whatever its socket says.
 *
 * <p>RSocket's keepalive would tell the last alone, and wake both sides once more for it.
 */
final class Prober {

    /** Clocks that are further apart are warned of: leases, and whoever reads logs side by side, rely on them. */
    static final Duration MAX_SKEW = Duration.ofSeconds(1);

    /** Idle groups get their metrics with one of so many answers. */
    static final int ANSWERS_A_MEASUREMENT = 8;

    /** All groups get their metrics at once if the skew has changed by this much. */
    private static final Duration SKEW_STEP = Duration.ofMillis(50);

    private final String peerId;
    private final Wiring wiring;
    private final PeerHealth health;
    private final Set<String> groups;

    // These three belong to the control loop.
    private final SweepPause pause = new SweepPause();
    private @Nullable OutboundSession asked;
    private int waitingGroups;

    // These two are guarded by this.
    private int unmeasured;
    private Duration measuredSkew = Duration.ZERO;

    Prober(String peerId, Wiring wiring, PeerHealth health, Set<String> groups) {
        this.peerId = peerId;
        this.wiring = wiring;
        this.health = health;
        this.groups = groups;
    }

    /** Asks at once and then in intervals, until the connection is gone; ends it where no answer comes. */
    void watch(OutboundSession session) {
        session.connection().repeat(new Watch(session), wiring.config().keepAliveInterval());
    }

    /** Asks now, or after the question that is under way. One question serves all groups that wait. On the control loop. */
    void askSoon(OutboundSession session) {
        if (asked != null && asked.connection().equals(session.connection())) {
            waitingGroups++;
            return;
        }
        asked = session;
        waitingGroups = 0;
        long pauseMillis = pause.millis(wiring.groups().joined().size());
        Runnable later = () -> wiring.loops().schedule(() -> askAgainIfWanted(session), pauseMillis);
        ask(session).subscribe(null, lost -> later.run(), later);
    }

    private void askAgainIfWanted(OutboundSession session) {
        if (asked != null && asked.connection().equals(session.connection())) {
            asked = null;
            pause.ended(waitingGroups);
            if (waitingGroups > 0 && !session.connection().isDisposed()) {
                askSoon(session);
            }
        }
    }

    /** Asks once. Completes on the connection's event loop; fails with the connection, or where the answer is garbled. */
    Mono<Void> ask(OutboundSession session) {
        return Mono.defer(() -> {
                    long askedMillis = System.currentTimeMillis();
                    long askedNanos = System.nanoTime();
                    return session.socket()
                            .requestResponse(RequestRoute.PROBE.payload(question(session)))
                            .flatMap(payload -> {
                                long tripNanos = System.nanoTime() - askedNanos;
                                return Mono.fromCallable(() -> ProbeReply.parseFrom(payload.getData()))
                                        .doOnNext(reply -> answered(session, reply, askedMillis, tripNanos));
                            });
                })
                .contextWrite(LateErrors::ignored)
                .then();
    }

    private ByteBuffer question(OutboundSession session) {
        long known = session.remote().getTellsChanges() ? health.knownVersion(session.connection()) : 0;
        return ByteBuffer.wrap(Probe.newBuilder().setKnownVersion(known).build().toByteArray());
    }

    private void answered(OutboundSession session, ProbeReply reply, long askedMillis, long tripNanos) {
        Duration skew = health.answered(session.connection(), reply, askedMillis, tripNanos);
        for (String groupId : toBeMeasured(reply, skew)) {
            wiring.groups().record(Metric.PEER_ROUND_TRIP, groupId, peerId, tripNanos);
            wiring.groups().record(Metric.PEER_CLOCK_SKEW, groupId, peerId, skew.toMillis());
        }
        if (skew.abs().compareTo(MAX_SKEW) > 0) {
            wiring.warn(
                    "skew of " + peerId,
                    "the clock of '" + peerId + "' is " + skew.abs().toMillis() + " ms "
                            + (skew.isNegative() ? "behind" : "ahead of") + " that of '" + wiring.selfId()
                            + "': synchronise both");
        }
    }

    /** All groups get the same values. So among many groups, those without news get them only now and then, or when a clock has moved. */
    private synchronized Collection<String> toBeMeasured(ProbeReply reply, Duration skew) {
        boolean areAllDue = !reply.getIsPartial()
                || groups.size() <= SweepPause.FEW_GROUPS
                || ++unmeasured >= ANSWERS_A_MEASUREMENT
                || skew.minus(measuredSkew).abs().compareTo(SKEW_STEP) >= 0;
        if (areAllDue) {
            unmeasured = 0;
            measuredSkew = skew;
            return groups;
        }
        return reply.getStandingsList().stream()
                .map(Standing::getGroupId)
                .filter(groups::contains)
                .toList();
    }

    /** One connection's questions, one at a time. Belongs to its event loop. */
    private final class Watch implements Runnable {

        private final OutboundSession session;
        private boolean owed;
        private long askedNanos;

        Watch(OutboundSession session) {
            this.session = session;
        }

        @Override
        public void run() {
            long now = System.nanoTime();
            Duration since = Duration.ofNanos(now - askedNanos);
            if (!owed) {
                owed = true;
                askedNanos = now;
                // In the lane that waits for no bulk, or a peer that is sent much would look dead.
                session.connection()
                        .send(
                                Lane.CONTROL,
                                () -> ask(session).subscribe(null, refused -> owed = false, () -> owed = false));
            } else if (since.compareTo(wiring.config().keepAliveTimeout()) >= 0) {
                session.connection().fail(new IllegalStateException("no answer for " + since.toMillis() + " ms"));
            }
        }
    }
}
