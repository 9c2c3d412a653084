package io.reactorraft.rsocket;

import io.reactorraft.rsocket.internal.network.Backoff;
import io.reactorraft.rsocket.internal.standings.SweepPause;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Greets a connected peer again, so that single groups can come, leave and change their minds while the connection serves the others:
 * when a group of ours does, when the peer asks for it, and now and then while a group is refused, as a redial would.
 *
 * <p>Belongs to the control loop. One greeting is under way at a time.
 */
final class Greetings {

    private final String peerId;
    private final Wiring wiring;
    private final PeerGroups groups;
    private final Backoff backoff;
    private final SweepPause pause = new SweepPause();
    private final Set<String> changed = new HashSet<>(); // groups that have joined or left since the latest greeting
    private @Nullable PeerConnection active;
    private boolean underWay;
    private boolean isDueAgain;
    private long ticket; // a later greeting, or connection, takes the place of one that is planned

    Greetings(String peerId, Wiring wiring, PeerGroups groups) {
        this.peerId = peerId;
        this.wiring = wiring;
        this.groups = groups;
        backoff =
                new Backoff(wiring.config().minRedialDelay(), wiring.config().maxRedialDelay(), new SplittableRandom());
    }

    /** This connection stands now; null: none does. */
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

    /** Something has changed, so the next waits are short. */
    void greetAgain() {
        backoff.reset();
        greet();
    }

    /** A group of ours has joined or left. That is no news if its node has only changed its receiver, as each node does after a bootstrap. */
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
        if (current == null
                || !current.session().remote().getByGroup()
                || !wiring.groups().hasJoined()) {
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

    /** Refused by all groups, the next call tells why. An answer that is late costs no group the connection. */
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
