package io.reactorraft.internal.node;

import io.reactorraft.Alarm;
import io.reactorraft.Role;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.leadership.FastFailover;
import io.reactorraft.internal.sleep.GroupSleep;
import io.reactorraft.internal.sleep.HostHeartbeat;
import io.reactorraft.proto.Fitness;
import io.reactorraft.proto.Message;
import io.reactorraft.spi.Metric;
import java.util.List;

/** Tells {@link GroupSleep} whether the components of a node are idle, and tells the components what they miss while the node sleeps. */
final class SleepConditions implements GroupSleep.Node {
    private final NodeContext node;
    private final NodeComponents<?, ?> parts;
    private final FastFailover lostLeader;
    private final HostHeartbeat host;

    /** The sleep of this node. A node without a host never sleeps, and takes no heartbeats of hosts. */
    static GroupSleep sleepOf(NodeComponents<?, ?> parts, FastFailover lostLeader) {
        NodeContext node = parts.node();
        HostShare share = node.share();
        if (share != null) {
            node.record(Metric.ASLEEP, 0);
        }
        HostHeartbeat host = share == null
                ? new HostHeartbeat(List.of(), node.threads().timers(), node::nanoTime, 0)
                : share.heartbeat();
        return new GroupSleep(host, node.config(), new SleepConditions(parts, lostLeader, host));
    }

    private SleepConditions(NodeComponents<?, ?> parts, FastFailover lostLeader, HostHeartbeat host) {
        this.host = host;
        this.node = parts.node();
        this.parts = parts;
        this.lostLeader = lostLeader;
    }

    /** A lease needs the group's own heartbeats. So do a handover and a change of the members, which go by their answers. */
    @Override
    public boolean maySleep(RawNode core, List<String> absent) {
        boolean leads = core.role() == RaftRole.LEADER;
        return node.share() != null
                && parts.directory().knowsItself()
                && (parts.leadership().latest().role() == Role.LEADER) == leads
                && parts.health().fitness() == Fitness.FIT
                && parts.status().latest().alarms().stream().allMatch(SleepConditions::isOfTheHost)
                && !parts.applier().view().settings().leaseReads()
                && !parts.peers().isRefused()
                && (!leads || parts.proposals().support().survey().isSettledWithout(absent))
                && parts.members().isSettled()
                && !parts.transfer().isWanted(core, absent);
    }

    @Override
    public List<String> unreachable() {
        return node.share() == null ? List.of() : node.unreachablePeers();
    }

    /** All nodes of a host raise this alarm, and one abandoned group must not keep the others awake. */
    private static boolean isOfTheHost(Alarm alarm) {
        return alarm.kind() == Alarm.Kind.LOG_HELD;
    }

    @Override
    public boolean needsTick() {
        return node.lifecycle().refusal() == null
                && (parts.health().needsTick(parts.applier())
                        || parts.snapshots().needsTick()
                        || parts.reads().needsTick()
                        || parts.streams().needsTick());
    }

    @Override
    public void heard(RawNode core, String partner) {
        boolean leads = core.role() == RaftRole.LEADER;
        parts.peers().heard(partner, leads);
        if (leads) {
            parts.handover().successors().heardAgain(partner);
        } else {
            parts.proposals().heard(partner);
            lostLeader.heardAgain();
        }
    }

    @Override
    public void leaderIsSilent(RawNode core, String leaderId) {
        lostLeader.lostInSleep(core, leaderId);
    }

    @Override
    public void changed(boolean isAsleep) {
        long now = node.nanoTime();
        parts.status().holdsAsOf(isAsleep ? host::roundNanos : () -> now);
        node.record(Metric.ASLEEP, isAsleep ? 1 : 0);
    }

    @Override
    public void send(Message.Builder message) {
        message.setGroupId(node.groupId()).setFrom(node.settings().id());
        node.services().transport().send(node.groupId(), message.build());
    }

    @Override
    public void alert() {
        node.loop().wake();
    }

    @Override
    public long nanoTime() {
        return node.nanoTime();
    }
}
