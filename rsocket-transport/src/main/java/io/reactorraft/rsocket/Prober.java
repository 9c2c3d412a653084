package io.reactorraft.rsocket;

import io.reactorraft.proto.ProbeReply;
import io.reactorraft.rsocket.internal.frames.Lane;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.spi.Metric;
import java.nio.ByteBuffer;
import java.time.Duration;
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

    private final String peerId;
    private final Wiring wiring;
    private final PeerHealth health;
    private final Set<String> groups;

    // These two belong to the control loop.
    private @Nullable WelcomedConnection asked;
    private boolean isWantedAgain;

    Prober(String peerId, Wiring wiring, PeerHealth health, Set<String> groups) {
        this.peerId = peerId;
        this.wiring = wiring;
        this.health = health;
        this.groups = groups;
    }

    /** Asks at once and then in intervals, until the connection is gone; ends it where no answer comes. */
    void watch(WelcomedConnection session) {
        session.connection().repeat(new Watch(session), wiring.config().keepAliveInterval());
    }

    /** Asks now, or after the question that is under way. One question serves all groups that wait. On the control loop. */
    void askSoon(WelcomedConnection session) {
        if (asked != null && asked.connection().equals(session.connection())) {
            isWantedAgain = true;
            return;
        }
        asked = session;
        isWantedAgain = false;
        long pauseMillis = wiring.groups().pauseMillis();
        Runnable later = () -> wiring.loops().schedule(() -> askAgainIfWanted(session), pauseMillis);
        ask(session).subscribe(null, lost -> later.run(), later);
    }

    private void askAgainIfWanted(WelcomedConnection session) {
        if (asked != null && asked.connection().equals(session.connection())) {
            asked = null;
            if (isWantedAgain && !session.connection().isDisposed()) {
                askSoon(session);
            }
        }
    }

    /** Asks once. Completes on the connection's event loop; fails with the connection, or where the answer is garbled. */
    Mono<Void> ask(WelcomedConnection session) {
        return Mono.defer(() -> {
                    long askedMillis = System.currentTimeMillis();
                    long askedNanos = System.nanoTime();
                    return session.socket()
                            .requestResponse(RequestRoute.PROBE.payload(ByteBuffer.allocate(0)))
                            .flatMap(payload -> {
                                long tripNanos = System.nanoTime() - askedNanos;
                                return Mono.fromCallable(() -> ProbeReply.parseFrom(payload.getData()))
                                        .doOnNext(reply -> answered(reply, askedMillis, tripNanos));
                            });
                })
                .contextWrite(LateErrors::ignored)
                .then();
    }

    private void answered(ProbeReply reply, long askedMillis, long tripNanos) {
        Duration skew = health.answered(reply, askedMillis, tripNanos);
        for (String groupId : groups) {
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

    /** One connection's questions, one at a time. Belongs to its event loop. */
    private final class Watch implements Runnable {

        private final WelcomedConnection session;
        private boolean owed;
        private long askedNanos;

        Watch(WelcomedConnection session) {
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
