package io.reactorraft.internal.node;

import io.reactorraft.core.RawNode;
import io.reactorraft.internal.bootstrap.NodeRecovery;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.leadership.FastFailover;
import io.reactorraft.internal.leadership.TieBreaker;
import io.reactorraft.internal.log.Eviction;
import io.reactorraft.internal.log.LogQueue;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.internal.read.LeaseKeeping;
import io.reactorraft.internal.sleep.GroupSleep;
import reactor.core.Disposable;

/**
 * The last step of a start: makes the core and the parts that need it, and begins the loop. It says which parts of the
 * node have their turn on the loop, and in which order. {@link TickWork} says what happens at each tick.
 */
final class LoopStart {
    private final NodeContext node;
    private final NodeComponents<?, ?> parts;
    private final NodeRecovery recovery;
    private final Disposable.Composite running;

    /** What has to end with the node is added to {@code running}. */
    LoopStart(NodeComponents<?, ?> parts, NodeRecovery recovery, Disposable.Composite running) {
        this.node = parts.node();
        this.parts = parts;
        this.recovery = recovery;
        this.running = running;
    }

    /** On the loop's thread: from here on the core lives. */
    TickWork begin(Ticker ticker) {
        RawNode core = recovery.core(node.threads().seed(), node.lease().storesWrites());

        LeaseKeeping leases = new LeaseKeeping(node, parts.applier(), core);
        MessageFilter filter = new MessageFilter(parts);
        LogQueue log = new LogQueue(node, filter::maySend, parts.applier());
        DelayedMessages messages = new DelayedMessages(parts, filter, log);
        AppliedWork applied = new AppliedWork(parts, leases, messages);
        parts.applier().begin(applied);
        if (parts.applier().view().index() > 0) {
            parts.configurations()
                    .beginWith(
                            parts.applier().view().roster(),
                            parts.applier().view().index());
        }
        parts.status().begin(core);
        parts.peers().begin();
        parts.handover().firstElection().begin(core);
        parts.members().begin(recovery.isToJoin());

        FastFailover lostLeader = new FastFailover(node, parts.directory(), parts.health());
        TieBreaker tieBreaker = new TieBreaker(node, parts.health(), parts.handover());
        PeerSurvey survey = new PeerSurvey(parts);
        GroupSleep sleep = SleepConditions.sleepOf(parts, lostLeader);
        TickWork ticks = new TickWork(parts, ticker, leases, log, lostLeader, tieBreaker, survey, sleep);
        EntryMemoryLimit memory = new EntryMemoryLimit(node.share(), node.loop());
        node.loop()
                .begin(
                        core,
                        parts.handover().firstElection(),
                        new LeadershipWatch(parts),
                        parts.snapshots().catchUps(),
                        survey,
                        parts.proposals(),
                        parts.proposals().storeFeed(),
                        parts.reads(),
                        parts.status(),
                        new Eviction(node),
                        memory,
                        ticks);
        ReadyPipeline pipeline = new ReadyPipeline(parts, messages, log, sleep);
        node.loop().readies().subscribe(pipeline);
        leases.begin(core);
        running.add(pipeline);
        running.add(() -> messages.release(core));
        running.add(log::writeNotice);
        running.add(sleep::end);
        join(new PeerReceiver(parts, filter, lostLeader, tieBreaker, memory, sleep, recovery));
        if (node.settings().policy().isFoundedByOne()) {
            node.loop()
                    .post(parts.configurations()::leadAlone); // its first snapshot comes with no change of the members
        }
        return ticks;
    }

    /** Nobody is dialled before the group has joined the transport: its handshakes tell a cloned disk from the original. */
    private void join(PeerReceiver gate) {
        running.add(node.services().transport().join(node.groupId(), gate));
        if (parts.applier().view().index() > 0) {
            parts.configurations().dial();
        }
    }
}
