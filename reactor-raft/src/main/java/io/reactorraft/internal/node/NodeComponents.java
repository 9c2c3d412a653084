package io.reactorraft.internal.node;

import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.BeforeStopHooks;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.Configurations;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.LeaderWork;
import io.reactorraft.internal.leadership.LeadershipBroadcaster;
import io.reactorraft.internal.leadership.LeadershipHandover;
import io.reactorraft.internal.leadership.StallDetector;
import io.reactorraft.internal.leadership.TransferRequests;
import io.reactorraft.internal.members.GroupMembers;
import io.reactorraft.internal.peers.PeerWatch;
import io.reactorraft.internal.proposal.ProposalPipeline;
import io.reactorraft.internal.read.PendingReads;
import io.reactorraft.internal.read.Reader;
import io.reactorraft.internal.snapshot.SnapshotTaker;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.status.NodeStatus;
import io.reactorraft.internal.stream.CommitStreams;

/**
 * The parts of a node that exist from its construction to its end, and how they are connected. Requests may reach them
 * before the log is recovered, and wait there. {@link LoopStart} adds the parts that need the core.
 */
record NodeComponents<C, R>(
        NodeContext node,
        MemberDirectory directory,
        Configurations configurations,
        LeadershipBroadcaster leadership,
        LeaderWork leaderWork,
        Applier<C, R> applier,
        GroupClock clock,
        ProposalPipeline<R> proposals,
        SnapshotTaker snapshots,
        PendingReads reads,
        Reader reader,
        CommitStreams streams,
        StallDetector health,
        LeadershipHandover handover,
        TransferRequests transfer,
        NodeStatus status,
        PeerWatch peers,
        GroupMembers members,
        BeforeStopHooks lastWork) {

    static <C, R> NodeComponents<C, R> of(NodeContext node, Machines<C, R> machines) {
        MemberDirectory directory = new MemberDirectory(node.settings().self());
        Configurations configurations = new Configurations(node, directory);
        LeadershipBroadcaster leadership = new LeadershipBroadcaster(node.groupId(), node.signals());
        Applier<C, R> applier = new Applier<>(node, machines);
        GroupClock clock = new GroupClock(
                node.threads().wallClock(),
                node.threads().elapsedNanos(),
                () -> applier.view().timeMillis());
        PendingReads reads = new PendingReads(node, directory, applier);
        Reader reader = new Reader(node, applier, reads);
        CommitStreams streams = new CommitStreams(node, applier, reader);
        SnapshotTaker snapshots = new SnapshotTaker(node, applier, streams, directory::knowsItself);
        ProposalPipeline<R> proposals = new ProposalPipeline<>(node, directory, applier, clock, snapshots::logBound);
        StallDetector health = new StallDetector(node, () -> applier.view().index());
        LeaderWork leaderWork = new LeaderWork(leadership, directory);
        LeadershipHandover handover = new LeadershipHandover(node, directory, health);
        NodeStatus status = new NodeStatus(node, directory, leadership, applier, handover, clock);
        PeerWatch peers = new PeerWatch(node, directory, configurations, status, handover);
        return new NodeComponents<>(
                node,
                directory,
                configurations,
                leadership,
                leaderWork,
                applier,
                clock,
                proposals,
                snapshots,
                reads,
                reader,
                streams,
                health,
                handover,
                new TransferRequests(node, directory, leadership, handover, leaderWork),
                status,
                peers,
                new GroupMembers(node, directory, leadership, peers, proposals, handover),
                new BeforeStopHooks(node));
    }
}
