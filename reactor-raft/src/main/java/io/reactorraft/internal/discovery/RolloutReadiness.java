package io.reactorraft.internal.discovery;

import io.reactorraft.ReadinessConfig;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a rollout may go on. An instance that is ready without the state lets the rollout stop those that have it, so "I cannot
 * ask" never counts as "there is nobody". Yet it cannot always wait for a group: old instances without a node stay until it is ready.
 *
 * <p><b>Threads.</b> The control queue; {@link #isReady} and {@link #caughtUp} on any thread.
 */
public final class RolloutReadiness {

    /** An election must not pass for the absence of a leader. */
    static final Duration SHORTEST_WAIT = Duration.ofSeconds(5);

    /** Eight minutes by default. Kubernetes gives a rollout up after ten. */
    static final int PATIENCE_IN_SETTLE_TIMES = 12;

    /** No more counts between two rounds: an instance has asked nobody while its look-ups failed, or while it stood still. */
    private static final Duration MAX_BREAK = Duration.ofSeconds(10);

    private static final int FEWEST_ROUNDS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(RolloutReadiness.class);

    private final Instance instance;
    private final Listing listing;
    private final boolean mayBeEarly;
    private final Duration patience;
    private final Streak withoutSignOfGroup = new Streak();
    private final Streak withoutDoubt = new Streak();
    private String reason = "";
    private boolean wasCalled;
    private volatile boolean hasCaughtUp;
    private volatile boolean goesOnWithoutState;

    public RolloutReadiness(Instance instance, Listing listing) {
        InstanceSettings settings = instance.settings();
        ReadinessConfig config = settings.discovery().readiness();
        this.instance = instance;
        this.listing = listing;
        this.mayBeEarly = config.early();
        this.patience =
                Objects.requireNonNullElse(config.patience(), settings.settle().multipliedBy(PATIENCE_IN_SETTLE_TIMES));
    }

    /** A round has found no leader. A list that lacks this instance may lack the members, too. */
    public void noLeader(boolean isListed, List<Answer> answers) {
        if (answers.stream().anyMatch(Answer::refusesHandshake)) {
            signOfGroup();
            reason = "It is not ready while a handshake is refused, so that no rollout loses the state.";
        } else if (wasCalled) {
            signOfGroup();
            reason = "It is not ready while a group with a leader calls it, so that no rollout loses the state.";
        } else if (!mayBeEarly || !isListed || answers.stream().anyMatch(Answer::isUnknown)) {
            cannotTell();
        } else {
            reason = "";
            withoutDoubt.extend();
            decide();
        }
    }

    /** A round has not shown whether there is a leader. */
    public void cannotTell() {
        reason = "It cannot rule out that a group runs, so it is not ready until it has the state, or its patience of "
                + patience.toSeconds() + " s is over.";
        withoutDoubt.end();
        decide();
    }

    private void decide() {
        withoutSignOfGroup.extend();
        boolean isOver = withoutDoubt.hasLasted(SHORTEST_WAIT)
                || (withoutSignOfGroup.hasLasted(SHORTEST_WAIT) && withoutSignOfGroup.hasLasted(patience));
        if (isOver && !goesOnWithoutState && isListKnown()) {
            goesOnWithoutState = true;
            listing.becameReady();
            if (!hasCaughtUp && !withoutDoubt.hasLasted(SHORTEST_WAIT)) {
                LOG.warn(
                        "{} is ready without a state, since its patience is over. If a group runs, a rollout may now lose its state",
                        instance.settings().groupId());
            }
        }
    }

    /** A member that has a leader has asked this instance. */
    public void calledByGroup() {
        wasCalled = true;
    }

    /** Somebody knows a leader, or has a node that this instance cannot talk to. All waits begin anew. */
    public void signOfGroup() {
        wasCalled = false;
        withoutDoubt.end();
        withoutSignOfGroup.end();
    }

    public void caughtUp() {
        hasCaughtUp = true;
    }

    public boolean isReady() {
        return goesOnWithoutState
                || (hasCaughtUp && (isListKnown() || instance.settings().isStandalone()));
    }

    private boolean isListKnown() {
        return listing.wasListed() || listing.wasOverdue();
    }

    /** Why the instance stays unready, as a sentence; empty: nothing holds it up. */
    String reason() {
        return isReady() ? "" : reason;
    }

    /** Rounds in a row. */
    private final class Streak {
        private long rounds;
        private long lastNanos;
        private Duration length = Duration.ZERO;

        void extend() {
            long now = instance.nanoTime();
            length = rounds == 0 ? Duration.ZERO : length.plusNanos(Math.min(now - lastNanos, MAX_BREAK.toNanos()));
            lastNanos = now;
            rounds++;
        }

        void end() {
            rounds = 0;
        }

        boolean hasLasted(Duration time) {
            return rounds >= FEWEST_ROUNDS && length.compareTo(time) >= 0;
        }
    }
}
