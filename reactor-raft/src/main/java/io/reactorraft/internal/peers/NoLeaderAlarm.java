package io.reactorraft.internal.peers;

import io.reactorraft.Alarm;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.context.WarningTurns;
import java.time.Duration;
import java.util.List;

/**
 * Raises an alarm on a fixed member that has known no leader for long. Nobody looks for a removed member. If all members that it knows have
 * left or moved, this alarm is the only sign of its removal.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class NoLeaderAlarm {
    private static final int TIMEOUTS_TO_WAIT = 5;
    private static final WarningTurns TURNS = new WarningTurns();

    private final Duration patience;
    private boolean lasts;
    private long sinceNanos;

    NoLeaderAlarm(Duration electionTimeout) {
        Duration elections = electionTimeout.multipliedBy(TIMEOUTS_TO_WAIT);
        this.patience = elections.compareTo(LostMajorityAlarm.TIMEOUT) > 0 ? elections : LostMajorityAlarm.TIMEOUT;
    }

    /** Whether this node may log the alarm. All groups of a process lose their leaders together, so one of them speaks for all. */
    static boolean mayLog(NodeSettings node, long nowNanos) {
        return TURNS.take(node, nowNanos);
    }

    /** Once a tick. */
    List<Alarm> tick(boolean knowsLeader, long nowNanos) {
        if (!lasts) {
            sinceNanos = nowNanos;
        }
        lasts = !knowsLeader;
        if (!lasts || nowNanos - sinceNanos < patience.toNanos()) {
            return List.of();
        }
        return List.of(new Alarm(
                Alarm.Kind.NO_LEADER,
                "has known no leader for " + patience.toSeconds()
                        + " s or more. Start the members that are down, or mend the network."
                        + " If the group has a leader that does not list this member, it was removed: stop it"));
    }
}
