package io.reactorraft.internal.node;

import io.reactorraft.Alarm;
import io.reactorraft.Leadership;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.internal.status.NodeStatus;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.PeerStatus;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes in what the other members say of themselves: their clocks ({@code GroupClock}), the entries that their logs can hold
 * ({@code EntrySizeLimit}), their priorities ({@code Successors}) and their disks ({@code PeerWatch}). That happens once in an election timeout, when leadership changes, and
 * before a new leader appends its first command. At every tick it was a quarter of what an idle cluster cost. Loop only.
 */
final class PeerSurvey implements RunLoop.Turn {
    /** A member that has news of itself wakes its group. What is left for a sleeping node to find is the drift of clocks. */
    static final Duration PAUSE_IN_SLEEP = Duration.ofMinutes(1);

    private static final int IDLE_PAUSES = 3;

    /** A sleeping node that is written again and again surveys after so many election timeouts. */
    private static final int WRITTEN_PAUSES = 10;

    private final NodeContext node;
    private final NodeComponents<?, ?> parts;
    private final NodeStatus status;
    private final long pauseNanos;
    private @Nullable Leadership surveyedUnder;
    private long surveyedNanos;
    private long surveyedIndex;
    private long stirredNanos;
    private long newsNanos;
    private String askedUnder = "";
    private boolean led;

    PeerSurvey(NodeComponents<?, ?> parts) {
        this.node = parts.node();
        this.parts = parts;
        this.status = parts.status();
        this.pauseNanos = node.config().electionTimeout().toNanos();
    }

    /** Before commands are appended in this turn. */
    @Override
    public boolean take(RawNode core) {
        boolean leads = core.role() == RaftRole.LEADER;
        if (leads && !led) {
            listen(core);
        }
        led = leads;
        return false;
    }

    /** Once a tick. */
    void tick(RawNode core, boolean isAsleep) {
        if (!core.leaderId().equals(askedUnder)) {
            askedUnder = core.leaderId();
            node.services().transport().ask(node.groupId()); // for whom the others voted
        }
        Leadership leadership = status.latest().leadership();
        long now = node.nanoTime();
        if (!leadership.equals(surveyedUnder) || now - surveyedNanos >= pauseNanos(core, isAsleep)) {
            surveyedIndex = core.lastIndex();
            surveyedUnder = leadership;
            surveyedNanos = now;
            listen(core);
            status.measure(core);
            measure(Alarm.Kind.MEMBER_BEHIND, Metric.MEMBER_BEHIND);
            measure(Alarm.Kind.NO_ROOM_FOR_COPY, Metric.NO_ROOM_FOR_COPY);
        }
    }

    /** Something has happened to this sleeping node. What its peers say of that comes with the transport's next probe. */
    void stirred(boolean isByWrite) {
        stirredNanos = node.nanoTime();
        newsNanos = isByWrite ? newsNanos : stirredNanos;
    }

    /** The time until a sleeping node surveys again. After writes alone, it first waits for a pause in them. */
    long nanosUntilDue() {
        long idleNanos = IDLE_PAUSES * pauseNanos;
        long pause;
        if (surveyedNanos - stirredNanos >= pauseNanos) {
            pause = Math.max(PAUSE_IN_SLEEP.toNanos(), idleNanos);
        } else if (surveyedNanos - newsNanos < pauseNanos) {
            pause = idleNanos;
        } else {
            pause = Math.clamp(stirredNanos - surveyedNanos + idleNanos, idleNanos, WRITTEN_PAUSES * pauseNanos);
        }
        return Math.max(0, surveyedNanos + pause - node.nanoTime());
    }

    private void measure(Alarm.Kind kind, Metric gauge) {
        node.record(gauge, status.latest().alarms().stream().anyMatch(alarm -> alarm.kind() == kind) ? 1 : 0);
    }

    /** On a host with many groups, an idle group polls less often, because its peers report news only at each probe. */
    private long pauseNanos(RawNode core, boolean isAsleep) {
        boolean isIdle = node.share() != null && core.restTicks() > 1 && core.lastIndex() == surveyedIndex;
        return isIdle || isAsleep ? IDLE_PAUSES * pauseNanos : pauseNanos;
    }

    void listen(RawNode core) {
        status.refresh(core);
        List<PeerStatus> told = node.peerStatuses();
        Roster roster = parts.directory().roster();
        parts.clock().update(status.peers(), roster.voters(), core.role() == RaftRole.LEADER);
        parts.proposals().support().entryLimit().update(roster.members().keySet(), told);
        parts.peers().listen(core, told);
        parts.handover().successors().listen(told);
        status.raiseOfFollowers(core.role() == RaftRole.LEADER ? laggingFollowers(core) : List.of());
    }

    private List<Alarm> laggingFollowers(RawNode core) {
        return parts.snapshots()
                .catchUps()
                .survey(core, this::answers, parts.snapshots().isTaking());
    }

    private boolean answers(String peer) {
        Duration silence = status.silence(peer);
        return silence != null
                && silence.compareTo(node.config().electionTimeout().multipliedBy(2)) < 0;
    }
}
