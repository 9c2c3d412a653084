package io.reactorraft.internal.discovery;

import io.reactorraft.StoreDiscovery;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this instance reports {@code readyToServe}, which lets a rolling update stop an old instance.
 *
 * <p>If new instances were ready without the group's state, the rollout would stop all instances that have the state.
 * So a timeout never counts as proof that no group runs. Yet an instance cannot always wait for a group. In the
 * first rollout, the old instances have no node and prevent a bootstrap, and they stay until the new instances are
 * ready.
 *
 * <p>So the instance becomes ready, and stays ready, in the first of these cases:
 *
 * <ul>
 *   <li>It has caught up with a leader. In a store, it has also waited for a vote that is due.
 *   <li>In a store, which has the state: it only waits for the lease of a failed group, and can use what is stored.
 *   <li>In a declared first rollout: for several rounds, each address knew no leader or refused the connection.
 *   <li>In a declared first rollout: it has seen no sign of a group for a longer time, which is called its patience.
 * </ul>
 *
 * <p>Both searches, and the watch of the list, report the result of their rounds here. The <i>settle time</i> is how
 * long an instance waits before it may bootstrap a group, so that every list of instances names it by then.
 *
 * <p><b>Threads.</b> The control queue. {@link #isReady} and {@link #caughtUp} may be called on any thread.
 */
public final class RolloutReadiness {

    /**
     * The least time without a leader before early readiness, so that an election is not mistaken for a missing group.
     */
    static final Duration MIN_WAIT = Duration.ofSeconds(5);

    /** A service mesh, or a policy that drops packets, hides that the old instances of a first rollout have no node. */
    static final int PATIENCE_IN_SETTLE_TIMES = 3;

    /**
     * The most time that is counted between two rounds. A longer break proves nothing, because the instance asked no
     * other instance while its look-ups failed or its process was paused.
     */
    private static final Duration MAX_BREAK = Duration.ofSeconds(10);

    /** One round is not enough: an old list may name this instance by a reused address, and lack every member. */
    private static final int MIN_ROUNDS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(RolloutReadiness.class);

    private final Instance instance;
    private final InstanceList listing;
    private final boolean isFirstRollout;
    private final boolean mayBeEarly;
    private final Duration patience;

    /** The rounds without any sign of a group, including inconclusive rounds. They count towards the patience. */
    private final Streak withoutSignOfGroup = new Streak();

    /** The rounds that clearly showed that there is no leader. They count towards early readiness. */
    private final Streak withoutDoubt = new Streak();

    private String reason = "";

    /** Whether a member with a leader has asked this instance, and no round has taken that into account yet. */
    private boolean wasCalled;

    /** Whether this instance has ever caught up with a leader. */
    private volatile boolean hasCaughtUp;

    /** Whether early readiness or the end of the patience has made this instance ready. Never reset. */
    private volatile boolean goesOnWithoutState;

    public RolloutReadiness(Instance instance, InstanceList listing) {
        InstanceSettings settings = instance.settings();
        this.instance = instance;
        this.listing = listing;
        this.isFirstRollout = settings.discovery().isFirstRollout();
        this.mayBeEarly = isFirstRollout || settings.discovery() instanceof StoreDiscovery;
        this.patience = settings.settle().multipliedBy(PATIENCE_IN_SETTLE_TIMES);
    }

    /** Records a round that found no leader, and judges how much that round proves. */
    public void noLeader(boolean isListed, List<Answer> answers) {
        if (answers.stream().anyMatch(Answer::refusesHandshake)) {
            // A node runs there, perhaps with the state. A rollout with a wrong cluster id or wrong TLS settings must
            // stay stuck, even beyond the patience.
            signOfGroup();
            reason = "It is not ready while a handshake is refused, so that no rollout loses the state.";
        } else if (wasCalled) {
            signOfGroup();
            reason = "It is not ready while a group with a leader calls it, so that no rollout loses the state.";
        } else if (!mayBeEarly || !isListed || answers.stream().anyMatch(Answer::isUnknown)) {
            // A list that lacks this instance may lack the members too, and a silent address may be a member.
            cannotTell();
        } else {
            reason = "";
            withoutDoubt.extend();
            decide();
        }
    }

    /** Records a round that did not show whether there is a leader. Such a round counts only towards the patience. */
    public void cannotTell() {
        reason = "It cannot rule out that a group runs, so it is not ready until it has the state"
                + (isFirstRollout
                        ? ", or has seen no sign of a group for " + patience.toSeconds() + " s."
                        : ". Only if the old instances have no Raft node, set reactor-raft.discovery.first-rollout=true. Otherwise that loses the state.");
        withoutDoubt.end();
        decide();
    }

    private void decide() {
        withoutSignOfGroup.extend();
        boolean isOver = withoutDoubt.hasLasted(MIN_WAIT)
                || (isFirstRollout && withoutSignOfGroup.hasLasted(MIN_WAIT) && withoutSignOfGroup.hasLasted(patience));
        if (isOver && !goesOnWithoutState && isListKnown()) {
            goesOnWithoutState = true;
            listing.becameReady();
            if (!hasCaughtUp && isFirstRollout) {
                LOG.warn(
                        "{} is ready without a group, as a first rollout needs. Remove that setting afterwards, or a later rollout may lose the state",
                        instance.settings().groupId());
            }
        }
    }

    /**
     * Records that a member with a leader has asked this instance. So a group runs, even if the list does not show it.
     */
    public void calledByGroup() {
        wasCalled = true;
    }

    /**
     * Records a sign that a group exists: an instance knows a leader, or runs a node to which this instance cannot
     * talk. {@code JoinOrTakeover} also calls this method until the stored data has proved usable, and while this
     * instance leaves the takeover to other instances, which may have a newer state or be easier to reach. Both the
     * wait for early readiness and the patience begin again.
     */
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

    /**
     * Returns whether a list has named this instance, or has had the whole settle time to do so. Readiness waits for
     * that, so that {@link InstanceList} can recognise a list that names only ready instances. Such a list hides
     * starting and stopping instances, which may have a group. {@link InstanceList#bars} then keeps a new instance from
     * bootstrapping a second group.
     */
    private boolean isListKnown() {
        return listing.wasListed() || listing.wasOverdue();
    }

    /** Returns a sentence that says why the instance stays unready, or an empty string if nothing holds it up. */
    String reason() {
        return isReady() ? "" : reason;
    }

    /** Counts consecutive rounds of one kind, and the time that they span. */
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
            return rounds >= MIN_ROUNDS && length.compareTo(time) >= 0;
        }
    }
}
