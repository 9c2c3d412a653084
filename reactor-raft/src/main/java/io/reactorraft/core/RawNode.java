package io.reactorraft.core;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the core. Every event of a node enters here, and all resulting work leaves as a {@link Ready}.
 *
 * <p><b>Thread rule.</b> One thread at a time; the caller owns it. Nothing here blocks.
 *
 * <p><b>Errors.</b> No message from a peer makes anything here throw. A {@link BrokenInvariantException} is a fault of this
 * program or of its log: the node must stop. An {@link IllegalStateException} of another kind is a misuse by the caller.
 */
public final class RawNode {

    final RaftCore core;
    final WriteQueue writes;
    private final CoreConfig config;
    private final NodeState node;
    private final RaftLog log;
    private final Promises promises;
    private final Admission admission;
    private final ReadyBuilder readyBuilder;
    private final TieBreak tieBreak;

    /**
     * A node as its disk has it.
     *
     * @param confState the configuration as of {@code applied}
     * @param applied the index up to which the state machine already is; nothing up to it is delivered again
     * @throws IllegalArgumentException where these contradict one another: the disk is not whole
     */
    public RawNode(CoreConfig config, LogView log, HardState hardState, ConfState confState, long applied) {
        this(config, log, hardState, confState, applied, EntrySize.SERIALIZED);
    }

    /** As above, with entries weighed in another way. */
    RawNode(
            CoreConfig config,
            LogView view,
            HardState hardState,
            ConfState confState,
            long applied,
            EntrySize entrySize) {
        long compacted = view.firstIndex() - 1;
        // What was compacted is committed, even where the commit index on disk lags behind.
        long commit = Math.max(hardState.getCommit(), compacted);
        long start = applied == 0 ? compacted : applied;
        require(
                hardState.getTerm() >= 0 && commit <= view.lastIndex(),
                "the log ends at " + view.lastIndex() + ", before its commit index " + commit + ": entries were lost");
        require(
                start >= compacted && start <= commit,
                "applied index " + applied + " is outside of the log's " + compacted + " to " + commit);
        this.config = config;
        log = new RaftLog(view, new Applying(config.maxCommittedBytes, start), commit, entrySize);
        log.begin(config.termStarts);
        node = new NodeState(config, hardState, ConfStates.read(confState), start);
        core = new RaftCore(RoleContext.of(config, node, log));
        promises = core.context.promises();
        admission = new Admission(node, log);
        writes = new WriteQueue(node, log, core.context.outbox());
        readyBuilder = new ReadyBuilder(core, writes);
        tieBreak = new TieBreak(core);
    }

    private static void require(boolean valid, String contradiction) {
        if (!valid) {
            throw new IllegalArgumentException(contradiction);
        }
    }

    /** One unit of time passes. */
    public void tick() {
        core.tick();
    }

    /**
     * So much time has passed since this was last said, or since the core was made. Promises go by this time. Say it right before each
     * {@link #step} of a peer's message, or a promise would count from before it was asked for.
     */
    public void passNanos(long nanos) {
        if (promises.areRunning()) {
            core.changePromises(() -> promises.pass(nanos));
        }
    }

    /**
     * How many ticks may pass at once from now on, unless something else happens: {@link CoreConfig.Builder#restTicks}, or what is left
     * of it until the next heartbeat, for a leader whose followers have all that it has, and a follower that hears of its leader; else
     * 1.
     */
    public int restTicks() {
        return core.role().restTicks();
    }

    /**
     * Whether this node knows a leader, has committed its whole log, and keeps no leases. A leader also waits for nothing of a follower,
     * but for the absent ones, and has a quorum without those.
     */
    public boolean isAtRest(List<String> absent) {
        return core.role().isAtRest(absent);
    }

    /** This node is at rest, and gets no {@link #tick} until it wakes. Meanwhile the caller watches that its peers are there. */
    public void fallAsleep() {
        core.role().fallAsleep();
    }

    /** These members have been silent for an election timeout while this node slept. A leader steps down if it needs them. */
    public void reportSilent(List<String> peerIds) {
        if (core.role() instanceof Leader leader) {
            core.become(leader.withoutAnswersOf(peerIds));
        }
    }

    /** Stands for election now (§5.2), without waiting for the timeout. */
    public void campaign() {
        core.campaign();
    }

    /** Appends one normal entry for each; all or none. After TAKEN by a leader they end at {@link #lastIndex}. */
    public StepOutcome propose(List<ByteString> data) {
        if (data.isEmpty()) {
            return StepOutcome.TAKEN;
        }
        List<Entry> entries = new ArrayList<>(data.size());
        for (ByteString each : data) {
            entries.add(Entry.newBuilder().setData(each).build());
        }
        return propose(Message.newBuilder().addAllEntries(entries));
    }

    /**
     * Why this change could not be made of the configuration in force, for instance that it removes all voters; null: it
     * could. Ask before proposing: a change that turns out to be impossible when it is applied does nothing.
     */
    public @Nullable ChangeObjection objectionTo(ConfChangeV2 change) {
        return node.configuration().objectionTo(SeatChange.of(change));
    }

    /**
     * Proposes a change of the configuration (§6). One that comes while another is pending, that leaves a configuration
     * which is not joint, or changes one that is, becomes an entry that does nothing.
     */
    public StepOutcome proposeConfChange(ConfChangeV2 change) {
        return propose(Message.newBuilder()
                .addEntries(Entry.newBuilder()
                        .setType(EntryType.ENTRY_CONF_CHANGE_V2)
                        .setData(change.toByteString())));
    }

    private StepOutcome propose(Message.Builder proposal) {
        return core.step(
                proposal.setType(MessageType.MSG_PROPOSE).setFrom(config.id).build());
    }

    /**
     * Applies a committed change; must be called for each, in order, before its entry is reported applied. A change that
     * is not possible does nothing, here as on every other replica. Neither does one that a snapshot has overtaken while
     * its entry was on its way to the applier.
     *
     * @param index of the committed entry
     * @return the configuration in force afterwards
     */
    public ConfState applyConfChange(long index, ConfChangeV2 change) {
        if (index > log.restoredIndex()) {
            core.apply(SeatChange.of(change), index);
        }
        return node.configuration().toConfState();
    }

    /** The committed change at this index records these data directories. Call this right before {@link #applyConfChange}. */
    public void applyDisks(long index, Disks disks) {
        if (index > log.restoredIndex()) {
            node.adopt(disks);
        }
    }

    /** The last entry that is durable here. */
    public long durableIndex() {
        return log.durableIndex();
    }

    /** From now on, at most so many bytes of entries are handed out and not yet applied, and never more than the config allows. */
    public void limitApplying(long bytes) {
        log.applying().limitTo(bytes);
    }

    /** The last entry that is committed and durable here: up to there the log on disk is that of the group. */
    public long durableCommitIndex() {
        return log.hasPendingSnapshot() ? log.applying().handedOut() : log.durableCommit();
    }

    /**
     * All changes of the configuration up to this index have been applied, although other entries before it have not: the state machine
     * has failed at one. Without this, a node that cannot go on could not be elected either, and only a leader can have that entry passed
     * over.
     */
    public void configuredUpTo(long index) {
        log.configuredUpTo(index);
    }

    /**
     * The index of the snapshot that last took the place of this node's log, 0 where none did since it started. Whatever is
     * handed out up to there and still on its way to the applier is overtaken: it need not be applied, but it must be
     * reported to {@link #applied} all the same.
     */
    public long restoredIndex() {
        return log.restoredIndex();
    }

    /**
     * Takes a message from a peer, or one that a {@link Write} has released to this node.
     *
     * <p>Its {@code from} and {@code from_data_id} are believed: the transport must have made sure of them, and must let nobody else use
     * this node's own id. An answer is refused unless the configuration has its sender with that data directory.
     */
    public StepOutcome step(Message message) {
        return admission.admits(message) ? core.step(message) : StepOutcome.REFUSED;
    }

    /** Whether {@link #ready} has something to say. */
    public boolean hasReady() {
        return readyBuilder.isReady();
    }

    /** What there is to do; see {@link Ready}. */
    public Ready ready() {
        return readyBuilder.take();
    }

    /** All writes up to the one with this number are durable. */
    public void written(long number) {
        writes.written(number);
    }

    /**
     * The writes up to the one with this number are durable in part: the disk has their snapshots, and the log that they
     * produce up to {@code index}. What remains of them changes no entry up to that index.
     */
    public void writtenUpTo(long number, long index) {
        writes.writtenUpTo(number, index);
    }

    /** The {@link ApplyBatch} that ends at this index is applied, and all before it. A report of anything else is refused. */
    public StepOutcome applied(long last) {
        if (!log.applying().isOutstanding(last)) {
            return StepOutcome.REFUSED;
        }
        log.applying().completed(last);
        if (core.role() instanceof Leader leader) {
            leader.applied();
        }
        return StepOutcome.TAKEN;
    }

    /**
     * Asks for a read index (thesis §6.4); the answer comes as a {@link ReadState} with the same context. PROPOSAL_DROPPED
     * where there is nobody to ask or too many wait already. What was taken may stay without an answer when leadership
     * changes: ask again then.
     */
    public StepOutcome readIndex(ByteString context) {
        return core.step(Message.newBuilder()
                .setType(MessageType.MSG_READ_INDEX)
                .setFrom(config.id)
                .addEntries(Entry.newBuilder().setData(context))
                .build());
    }

    /** What a lease of this node, should it lead, can rest on now. Changes with {@link #tick} and {@link #step}. */
    public LeaseRounds lease() {
        return core.role() instanceof Leader leader ? leader.lease.rounds() : LeaseRounds.NONE;
    }

    /**
     * Whether this node keeps leases from now on, as {@link CoreConfig.Builder#leases} says. What it has promised until now holds
     * until its time is over. Needs check-quorum.
     */
    public void keepLeases(boolean keep) {
        require(!keep || config.checkQuorum, "leases need check-quorum");
        promises.keepLeases(keep);
    }

    /** The promise that this node asks its followers for, as a leader that keeps leases. */
    public long promiseNanos() {
        return promises.askedNanos();
    }

    /** How long this leader has yet to wait for promises before its first commit; 0: it does not wait, or does not lead. */
    public long awaitedNanos() {
        return core.role() instanceof Leader ? promises.awaitedNanos() : 0;
    }

    /**
     * It has turned out that this node kept no leases before it was started, see {@link CoreConfig.Builder#mayHavePromised}. To be
     * said before it keeps any.
     */
    public void promisedNothing() {
        core.changePromises(promises::promisedNothing);
    }

    /** Hands leadership to {@code toId} (thesis §3.10); at a follower, asks the leader to. */
    public void transferLeadership(String toId) {
        require(!toId.isEmpty(), "leadership can only be handed to somebody: the id is empty");
        core.role()
                .handOver(Message.newBuilder()
                        .setType(MessageType.MSG_TRANSFER_LEADER)
                        .setFrom(toId)
                        .build());
    }

    /** Whether this node hands its leadership over. It takes no proposals meanwhile. */
    public boolean isTransferring() {
        return core.role() instanceof Leader leader && leader.handover.isUnderWay();
    }

    /** What lets one of two voters go on alone. It does nothing unless it is asked to. */
    public TieBreak tieBreak() {
        return tieBreak;
    }

    /** What holds this leader's commits back until a store has them; null if this node does not lead. */
    public @Nullable StoreGate storeGate() {
        return core.role() instanceof Leader leader ? leader.gate : null;
    }

    /** Forgets who leads, so that pre-votes can be granted at once. */
    public void forgetLeader() {
        if (core.role() instanceof Follower follower) {
            follower.forgetLeader();
        }
    }

    /** The last message to the peer may be lost. */
    public void reportUnreachable(String peerId) {
        ifLeaderOf(peerId, Progress::connectionLost);
    }

    /** How the snapshot sent to the peer ended. */
    public void reportSnapshot(String peerId, boolean success) {
        ifLeaderOf(peerId, follower -> follower.snapshotEnded(success));
    }

    private void ifLeaderOf(String peerId, Consumer<Progress> report) {
        Progress follower = core.role() instanceof Leader leader ? leader.followers.get(peerId) : null;
        if (follower != null) {
            report.accept(follower);
        }
    }

    /** Entries that {@link Ready#logReads} asked for. Empty: they could not be read; ask again later. */
    public void logRead(LogRead request, List<Entry> entries) {
        if (core.role() instanceof Leader leader) {
            leader.replication.deliver(request, entries);
        }
    }

    /**
     * The followers that needed a snapshot since this was last asked, while {@link LogView#snapshot} had none for them: none at all, a
     * thin one, or one of a configuration to which they do not belong yet. Take a new snapshot then, or {@linkplain #offerSnapshot offer}
     * one. A follower is tried again with each of its answers to a heartbeat.
     */
    public Set<String> takeSnapshotWishes() {
        return core.role() instanceof Leader leader ? leader.replication.takeSnapshotWishes() : Set.of();
    }

    /**
     * Offers a follower a state that was captured for it in this term, and that no mark names. Call {@link #reportSnapshot} at the end of
     * the transfer.
     *
     * @return the message that has the follower install the snapshot once it has the bytes; null if the follower does not need it, or
     *     could not continue from it
     */
    public @Nullable Message offerSnapshot(String peerId, long term, SnapshotMetadata snapshot) {
        return term == node.term() && core.role() instanceof Leader leader
                ? leader.replication.offer(peerId, snapshot)
                : null;
    }

    /**
     * Answers a {@linkplain #takeSnapshotWishes wish} with the latest snapshot, if no newer one can be taken. The follower is then like a new
     * member that reads the log from its beginning: it belongs to no configuration until it reaches the entry that has added it.
     */
    public void sendEarlierSnapshot(String peerId) {
        if (core.role() instanceof Leader leader) {
            leader.replication.sendEarlier(peerId);
        }
    }

    /** Members that have turned out to have another history since this was last asked; they do so again and again. */
    public List<OtherHistory> takeOtherHistories() {
        return core.context.histories().take();
    }

    /** Whether this node has committed what its group lacks. Then its state is none that the group ever had. */
    public boolean isKeptApart() {
        return node.isKeptApart();
    }

    /** The current term. */
    public long term() {
        return node.term();
    }

    /** Whom it voted for in this term; empty: nobody. */
    public String vote() {
        return node.vote();
    }

    /** Whether the configuration in force has this node as a member without a vote. */
    public boolean isLearner() {
        return node.configuration().has(config.id) && !node.configuration().votes(config.id);
    }

    /** The current role. */
    public RaftRole role() {
        return core.role().name();
    }

    /** Whom this node believes to lead; empty: nobody. */
    public String leaderId() {
        return core.role().leaderId();
    }

    /**
     * Returns the ticks until this node campaigns, unless it hears from a leader. On a leader, returns the ticks until
     * it checks that it still reaches a quorum.
     */
    public int electionTicksLeft() {
        return core.role().timer().left();
    }

    /** The ticks until the next heartbeat of a leader. It is 0 in any other role. */
    public int heartbeatTicksLeft() {
        return core.role() instanceof Leader leader ? leader.heartbeatTicksLeft() : 0;
    }

    /** The last index in the log, durable or not. */
    public long lastIndex() {
        return log.lastIndex();
    }

    /** The term of the entry at {@link #lastIndex}, or 0 if the log does not know it. */
    public long lastTerm() {
        return Math.max(0, log.term(log.lastIndex()));
    }

    /** The highest index known to be committed. */
    public long commitIndex() {
        return log.commit();
    }

    /** The highest index reported applied. */
    public long appliedIndex() {
        return log.applied();
    }

    /** A copy of all there is to know; for people and tests, not for every batch. */
    public Status status() {
        return new Status(
                config.id,
                writes.hardState(),
                readyBuilder.softState(),
                log.applied(),
                node.configuration().toConfState(),
                progress(),
                core.role() instanceof Leader leader ? leader.handover.successor() : NodeState.NOBODY);
    }

    /** A copy of how far each member is, this node included; empty unless this node leads. */
    public Map<String, Status.PeerProgress> progress() {
        return core.role() instanceof Leader leader ? leader.followers.view(node.configuration()) : Map.of();
    }

    /** Overrides chance, for scripts that must go the same way everywhere. */
    void randomizedElectionTimeout(int ticks) {
        if (!(core.role() instanceof Leader)) {
            core.role().timer().setLength(ticks);
        }
    }
}
