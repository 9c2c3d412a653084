package io.reactorraft;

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
        PendingProposals<R> proposals,
        Proposer<C, R> proposer,
        SnapshotTaker snapshots,
        PendingReads reads,
        Reader reader,
        NodeFitness health,
        LeadershipHandover handover,
        TransferRequests transfer,
        NodeStatus status,
        PeerWatch peers,
        GroupMembers members,
        LastWork lastWork) {

    static <C, R> NodeComponents<C, R> of(NodeContext node, Machines<C, R> machines) {
        MemberDirectory directory = new MemberDirectory(node.settings().self());
        Configurations configurations = new Configurations(node, directory);
        LeadershipBroadcaster leadership = new LeadershipBroadcaster(node.groupId(), node.signals());
        Applier<C, R> applier = new Applier<>(node, machines);
        GroupClock clock = new GroupClock(
                node.threads().wallClock(),
                node.threads().nanoTime(),
                () -> applier.view().timeMillis());
        PendingProposals<R> proposals = new PendingProposals<>(node, directory, applier, clock);
        PendingReads reads = new PendingReads(node, directory, applier);
        NodeFitness health = new NodeFitness(node);
        LeadershipHandover handover = new LeadershipHandover(node, directory, health);
        NodeStatus status = new NodeStatus(node, directory, leadership, applier, health, clock);
        PeerWatch peers = new PeerWatch(node, directory, configurations, status, handover);
        return new NodeComponents<>(
                node,
                directory,
                configurations,
                leadership,
                new LeaderWork(leadership, directory),
                applier,
                clock,
                proposals,
                new Proposer<>(node, machines.own(), applier, proposals),
                new SnapshotTaker(node, applier),
                reads,
                new Reader(node, applier, reads),
                health,
                handover,
                new TransferRequests(node, directory, leadership, handover),
                status,
                peers,
                new GroupMembers(node, directory, leadership, peers, proposals, handover),
                new LastWork(node));
    }
}
