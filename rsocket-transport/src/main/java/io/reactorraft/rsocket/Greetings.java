package io.reactorraft.rsocket;

import io.reactorraft.rsocket.internal.network.Backoff;
import io.reactorraft.rsocket.internal.standings.SweepPause;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the handshake with a connected peer, so that one group can start, stop, or change whether it accepts the peer, while other groups
 * keep using the connection. That happens after a local group has changed, at the peer's request, and with backoff while a group is
 * rejected.
 *
 * <p>Runs on the transport's control loop (a single thread). Only one handshake is in progress at a time.
 */
final class Greetings {

    private final String peerId;
    private final Wiring wiring;
    private final PeerGroups groups;
    private final Backoff backoff;
    private final SweepPause pause = new SweepPause();
    private final Set<String> changed = new HashSet<>(); // groups that started or stopped since the last handshake
    private @Nullable PeerConnection active;
    private boolean underWay;
    private boolean isDueAgain;
    private long ticket; // incremented to cancel a scheduled handshake

    Greetings(String peerId, Wiring wiring, PeerGroups groups) {
        this.peerId = peerId;
        this.wiring = wiring;
        this.groups = groups;
        backoff = wiring.newBackoff();
    }

    /** Switches to a new connection. Null means that the connection was lost. */
    void connected(@Nullable PeerConnection current) {
        active = current;
        changed.clear();
        pause.ended(0);
        underWay = false;
        isDueAgain = false;
        backoff.reset();
        ticket++;
        repeatIfRefused();
    }

    /** Repeats the handshake after a change, and resets the backoff. */
    void greetAgain() {
        backoff.reset();
        greet();
    }

    /** Called when a local group starts or stops. No handshake is needed if the node only replaced its receiver, as after a bootstrap. */
    void groupChanged(String groupId) {
        PeerConnection current = active;
        if (current != null) {
            changed.add(groupId);
            if (!underWay && takeNews(current)) {
                greetAgain();
            }
        }
    }

    private boolean takeNews(PeerConnection current) {
        Handshake.Result last = current.session().handshake();
        boolean isNews =
                changed.stream().anyMatch(groupId -> !wiring.handshake().hasTold(last, groupId));
        changed.clear();
        return isNews;
    }

    private void greet() {
        PeerConnection current = active;
        if (current == null || !wiring.groups().hasJoined()) {

            return;
        }
        if (underWay) {
            isDueAgain = true;
            return;
        }
        underWay = true;
        changed.clear();
        ticket++;
        wiring.dialler()
                .greet(current.session(), peerId, null, true)
                .subscribe(
                        welcome -> wiring.loops().execute(() -> welcomed(current, welcome)),
                        error -> wiring.loops().execute(() -> failed(current, error)));
    }

    private void welcomed(PeerConnection current, Handshake.Result welcome) {
        if (active != current) {
            return;
        }
        current.updateHandshake(welcome);
        groups.connected(current.session(), false);
        isDueAgain |= wiring.handshake().isToBeGreetedAgain(welcome);
        long pauseMillis = pause.millis(wiring.groups().joined().size());
        if (pauseMillis == 0) {
            resume(current);
        } else {
            wiring.loops().schedule(() -> resume(current), pauseMillis);
        }
    }

    private void resume(PeerConnection current) {
        if (active != current) {
            return;
        }
        underWay = false;
        pause.ended(changed.size());
        if (takeNews(current)) {
            backoff.reset();
            isDueAgain = true;
        }
        if (isDueAgain) {
            isDueAgain = false;
            greet();
        } else {
            repeatIfRefused();
        }
    }

    /**
     * Closes the connection if all groups were rejected, and the next attempt to connect reports why. Other errors, such as timeouts, cause
     * a retry.
     */
    private void failed(PeerConnection current, Throwable error) {
        if (active != current) {
            return;
        }
        underWay = false;
        if (error instanceof Handshake.RefusedException) {
            current.closeGracefully();
        } else {
            repeat();
        }
    }

    private void repeatIfRefused() {
        if (active != null && groups.isAnyRefused()) {
            repeat();
        }
    }

    private void repeat() {
        long planned = ++ticket;
        Runnable greeting = () -> {
            if (planned == ticket) {
                greet();
            }
        };
        wiring.loops().schedule(greeting, backoff.next(!groups.isAnyUndecided()));
    }
}
