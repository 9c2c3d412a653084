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
 * Periodically asks a connected peer for its time and the status of its groups. The response gives the round-trip time and the clock skew.
 * If the peer does not respond in time, the connection is closed, even if the socket looks healthy.
 *
 * <p>RSocket's keepalive could only detect the dead peer, and would cost both sides an extra wake-up.
 */
final class Prober {

    /** If a peer's wall clock differs from the local one by more than this, a warning asks the operator to synchronise them. */
    static final Duration MAX_SKEW = Duration.ofSeconds(1);

    /** The metrics of idle groups are updated once in this many probe responses. */
    static final int ANSWERS_A_MEASUREMENT = 8;

    /** The metrics of all groups are updated immediately if the peer's clock skew has changed by this much. */
    private static final Duration SKEW_STEP = Duration.ofMillis(50);

    private final String peerId;
    private final Wiring wiring;
    private final PeerHealth health;
    private final Set<String> groups;

    // Only the transport's control loop (a single thread) uses these three fields.
    private final SweepPause pause = new SweepPause();
    private @Nullable OutboundSession asked;
    private int waitingGroups;

    // These two fields are guarded by this object's lock.
    private int unmeasured;
    private Duration measuredSkew = Duration.ZERO;

    Prober(String peerId, Wiring wiring, PeerHealth health, Set<String> groups) {
        this.peerId = peerId;
        this.wiring = wiring;
        this.health = health;
        this.groups = groups;
    }

    /** Probes immediately and then periodically. Closes the connection if a probe times out. */
    void watch(OutboundSession session) {
        session.connection().repeat(new Watch(session), wiring.config().keepAliveInterval());
    }

    /** Probes now, or after the probe that is in progress. All waiting groups share one probe. Runs on the control loop. */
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

    /** Sends one probe. Completes on the connection's event loop. Fails if the connection fails or the response cannot be parsed. */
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
        long known = health.knownVersion(session.connection());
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

    /**
     * Selects the groups whose metrics to update. Among many groups, unchanged ones are updated only periodically or if the clock skew
     * changes.
     */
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

    /** Sends the periodic probes of one connection, one at a time, on its event loop. */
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
                // Use the control lane. Behind bulk data, the probe of a healthy peer could time out.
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
