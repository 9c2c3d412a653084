package io.reactorraft.internal.read;

import com.google.protobuf.ByteString;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.ReadState;
import io.reactorraft.core.StepOutcome;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.SharedBudget;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.internal.request.PendingRead;
import io.reactorraft.internal.request.ReadBatch;
import io.reactorraft.spi.Metric;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.util.concurrent.Queues;

/**
 * Linearizable reads that wait for a quorum (thesis §6.4). One exchange of heartbeats confirms all reads of a round,
 * and later reads gather for the next round. If a round is not confirmed within an election timeout, or its leader's
 * term is over, or the connection to the leader comes up, its reads are asked about again.
 *
 * <p><b>Threads.</b> Any thread submits. The loop does the rest, and hands confirmed reads to the {@link Applier}.
 */
public final class PendingReads implements RunLoop.Turn {
    /** About what a waiting read takes of the heap, without what its query and its subscriber refer to. */
    static final int BYTES_OF_A_READ = 384;

    private final NodeContext node;
    private final SharedBudget.@Nullable Account ofHost;
    private final MemberDirectory members;
    private final Applier<?, ?> applier;
    private final Lease lease;
    private final AtomicInteger count = new AtomicInteger();
    private final Queue<PendingRead> incoming =
            Queues.<PendingRead>unboundedMultiproducer().get();
    private final ArrayDeque<PendingRead> waiting = new ArrayDeque<>();

    /** Confirmed reads, which wait in the applier. Their time limit is still watched here. */
    private final ArrayDeque<ReadBatch> handedOver = new ArrayDeque<>();

    /** Reads of the local state, which wait for no other member. */
    private final Queue<ReadBatch> stale = new ConcurrentLinkedQueue<>();

    private volatile @Nullable RaftException refusal;
    private volatile boolean isKeptApart;
    private volatile @Nullable Round round;
    private @Nullable ApplierHalt halt;
    private long rounds;
    private boolean hadReads;

    /** Reads that are confirmed together. */
    private record Round(ByteString context, List<PendingRead> reads, String leaderId, long term, long askedNanos) {
        /** A leader forgets the reads that it was asked about when its term ends, also if it is elected again. */
        boolean isForgotten(RawNode core) {
            return term != core.term() || !leaderId.equals(core.leaderId());
        }
    }

    public PendingReads(NodeContext node, MemberDirectory members, Applier<?, ?> applier) {
        this.node = node;
        HostShare share = node.share();
        this.ofHost = share == null ? null : share.reads();
        this.members = members;
        this.applier = applier;
        this.lease = new Lease(
                node.threads().nanoTime(),
                node.threads().wallClock(),
                () -> applier.view().settings().leaseReads());
    }

    /** Makes room for a read. Answers why there is none, or null. */
    RaftException.@Nullable Overloaded reserve() {
        if (count.incrementAndGet() > node.config().maxPendingReads()) {
            count.decrementAndGet();
            return overloaded();
        }
        if (ofHost != null && !ofHost.reserve(BYTES_OF_A_READ)) {
            count.decrementAndGet();
            return new RaftException.Overloaded(
                    "the reads of this group have used up their part of the bytes that may wait on its host (the host's"
                            + " maxPendingBytes=" + ofHost.limit() + "); try again shortly",
                    node.config().heartbeatInterval());
        }
        return null;
    }

    private RaftException.Overloaded overloaded() {
        return new RaftException.Overloaded(
                "too many reads wait on this node (maxPendingReads="
                        + node.config().maxPendingReads() + "); try again shortly",
                node.config().heartbeatInterval());
    }

    /** Measures a read with this time limit, which was answered. Any thread. */
    void answered(long deadlineNanos) {
        node.recordSince(
                Metric.READ_DURATION,
                deadlineNanos - node.config().requestTimeout().toNanos());
    }

    /** Whether the lease of this term still holds, so that what was read under it is not stale. Any thread. */
    boolean leaseHolds(long term) {
        return lease.term() == term;
    }

    /** Releases the room of a read whose subscriber has been told. */
    void release() {
        count.decrementAndGet();
        if (ofHost != null) {
            ofHost.release(BYTES_OF_A_READ);
        }
    }

    /** Why stale reads are refused; null unless the group never had the local state. Any thread. */
    @Nullable
    RaftException quarantine() {
        return isKeptApart ? keptApart() : null;
    }

    /** Takes a read of the local state from this index on, unless the group never had that state. */
    void submitStale(PendingRead read, long leastIndex) {
        if (isKeptApart) {
            read.fail(keptApart());
        } else {
            submitLocal(read, leastIndex);
        }
    }

    /** Takes a read of the local state, whatever it is worth, with the same limits as the others. */
    void submitLocal(PendingRead read, long leastIndex) {
        if (applier.reads().count() >= node.config().maxPendingReads()) {
            read.fail(overloaded());
            return;
        }
        ReadBatch alone = new ReadBatch(leastIndex, List.of(read), node.signals());
        stale.add(alone);
        RaftException ended = refusal;
        if (ended != null) {
            read.fail(ended); // the loop may have told the others by now
        } else {
            applier.reads().answer(alone);
        }
    }

    /** Takes a read, which the loop's next turn has confirmed. */
    public void submit(PendingRead read) {
        incoming.add(read); // registered first, checked second: none is forgotten at the end
        RaftException ended = refusal;
        if (ended != null) {
            read.fail(ended);
        }
        if (round == null || read.trustsLease()) { // else the turn after the end of this round takes it
            node.loop().wake();
        }
    }

    /** Answers reads that the lease is enough for, and asks a quorum about the others unless a round is under way. */
    @Override
    public boolean take(RawNode core) {
        noticeHalt();
        PendingRead read;
        ApplierHalt at = halt;
        long leaseTerm = lease.term();
        List<PendingRead> underLease = new ArrayList<>();
        while ((read = incoming.poll()) != null) {
            if (at != null && !read.isPatient()) {
                read.fail(at.refusal());
            } else if (leaseTerm > 0 && read.trustsLease() && node.lease().holds(leaseTerm)) {
                read.underLease(leaseTerm);
                underLease.add(read);
            } else {
                read.asksQuorum();
                waiting.add(read);
            }
        }
        if (!underLease.isEmpty()) { // all that this leader has acknowledged is committed here
            handOver(new ReadBatch(core.commitIndex(), underLease, node.signals()));
        }
        isKeptApart = core.isKeptApart();
        if (isKeptApart) {
            refuseAll(core.commitIndex());
        }
        if (round != null && round.isForgotten(core)) {
            askAgain(round);
        }
        boolean room = applier.reads().count() < node.config().maxPendingReads();
        if (round == null && room && !isKeptApart && !waiting.isEmpty() && hasServingLeader(core)) {
            ask(core, new ArrayList<>(waiting));
        }
        lease.update(core.term(), core.lease(), core.promiseNanos()); // the turn's heartbeats are about to leave
        return false;
    }

    /**
     * The group has another history than this node. What it has confirmed before, and what is not committed here yet, is not to be
     * answered from a later leader's.
     */
    private void refuseAll(long committed) {
        Round asked = round;
        if (asked != null) {
            waiting.addAll(asked.reads);
            round = null;
        }
        handedOver.stream().filter(batch -> batch.index() > committed).forEach(batch -> waiting.addAll(batch.reads()));
        handedOver.removeIf(batch -> batch.index() > committed);
        waiting.forEach(read -> read.fail(keptApart()));
        waiting.removeIf(read -> !read.isPatient()); // the node may yet be elected, or find a leader with its history
    }

    private boolean hasServingLeader(RawNode core) {
        return core.role() == RaftRole.LEADER
                ? node.lease().holds(core.term())
                : !core.leaderId().isEmpty();
    }

    private static RaftException keptApart() {
        return new RaftException.NotLeader(
                "this node has acknowledged writes that its group lacks, and its alarms say what to do: ask another member",
                null);
    }

    private void ask(RawNode core, List<PendingRead> reads) {
        // No other start of a process uses the same context, nor does another node.
        ByteString context = node.bootId()
                .concat(ByteString.copyFrom(
                        ByteBuffer.allocate(Long.BYTES).putLong(++rounds).flip()));
        if (core.readIndex(context) == StepOutcome.TAKEN) {
            waiting.clear();
            round = new Round(context, reads, core.leaderId(), core.term(), node.nanoTime());
        }
    }

    /** A connection to this peer has come up. If the peer leads, the question that is under way may have been dropped. Any thread. */
    public void met(String peerId) {
        Round asked = round;
        if (asked != null && asked.leaderId.equals(peerId)) {
            node.loop().post(core -> {
                if (round != null && round.context.equals(asked.context)) {
                    askAgain(round);
                }
            });
        }
    }

    private void askAgain(Round unanswered) {
        unanswered.reads.forEach(waiting::addFirst);
        round = null;
    }

    /** The core has confirmed a round: its reads may be answered once this index is applied. */
    public void confirmed(ReadState state) {
        Round confirmed = round;
        if (confirmed != null && confirmed.context.equals(state.context())) {
            round = null;
            confirmed.reads.removeIf(read -> {
                boolean waitsAlone = read.isPatient(); // or the others of its batch would take room as long as it does
                if (waitsAlone) {
                    handOver(new ReadBatch(state.index(), List.of(read), node.signals()));
                }
                return waitsAlone || read.left();
            });
            handOver(new ReadBatch(state.index(), confirmed.reads, node.signals()));
        }
    }

    private void handOver(ReadBatch confirmed) {
        ReadBatch first;
        while ((first = handedOver.peek()) != null && first.isAnswered()) {
            handedOver.poll();
        }
        handedOver.add(confirmed);
        applier.reads().answer(confirmed);
    }

    /** Forgets the local reads that are answered, and returns whether others wait. Local reads do not wake the loop. Any thread. */
    public boolean needsTick() {
        stale.removeIf(ReadBatch::isOver);
        return !stale.isEmpty();
    }

    /** Whether no read has a time limit to be watched, as of the latest tick. */
    public boolean isIdle() {
        return !hadReads && round == null && waiting.isEmpty() && handedOver.isEmpty();
    }

    /** While the node still starts: fails reads whose time is over. */
    public void tickBeforeStart() {
        PendingRead read;
        while ((read = incoming.poll()) != null) {
            read.asksQuorum();
            waiting.add(read);
        }
        tick(() -> null);
    }

    /** Once a tick: fails reads whose time is over, and asks again about a round that got no answer. */
    public void tick(RawNode core) {
        tick(() -> members.find(core.leaderId()));
    }

    private void tick(Supplier<@Nullable Member> leader) {
        long nowNanos = node.nanoTime();
        Round asked = round;
        if (asked != null) {
            asked.reads.removeIf(read -> giveUpUnconfirmed(read, nowNanos, leader));
            if (nowNanos - asked.askedNanos > node.config().electionTimeout().toNanos()) {
                askAgain(asked);
            }
        }
        waiting.removeIf(read -> giveUpUnconfirmed(read, nowNanos, leader));
        int pending = count.get();
        hadReads = pending > 0;
        ReadBatch ofStale;
        while ((ofStale = stale.poll()) != null) {
            handedOver.add(ofStale);
        }
        handedOver.removeIf(ReadBatch::isOver);
        handedOver.forEach(batch -> batch.reads().forEach(read -> giveUpIfLate(read, nowNanos)));
        node.record(Metric.READS_PENDING, pending);
    }

    /** Fails the read if its time is over. Returns whether it waits no longer. */
    private boolean giveUpUnconfirmed(PendingRead read, long nowNanos, Supplier<@Nullable Member> leader) {
        if (!read.left() && read.deadlineNanos() - nowNanos <= 0) {
            Member known = leader.get();
            read.fail(new RaftException.NotLeader(
                    known == null
                            ? "the read could not be confirmed in time: this node knows no member that leads"
                            : whyUnconfirmed(),
                    known));
        }
        return read.left();
    }

    private String whyUnconfirmed() {
        String lacksLease = node.lease().whyNotHeld();
        return lacksLease.isEmpty() ? "no quorum confirmed the read in time" : lacksLease;
    }

    private static void giveUpIfLate(PendingRead read, long nowNanos) {
        if (!read.left() && read.deadlineNanos() - nowNanos <= 0) {
            read.fail(new RaftException.Overloaded(
                    "this node did not come to apply what the read must see in time; ask another member",
                    Duration.ZERO));
        }
    }

    /** A halted applier answers nobody. It tells those reads itself that it has been handed. */
    private void noticeHalt() {
        ApplierHalt now = applier.halt();
        if (!Objects.equals(now, halt)) {
            halt = now;
            if (now != null) {
                List<PendingRead> impatient = new ArrayList<>(waiting);
                impatient.removeIf(PendingRead::isPatient);
                waiting.removeIf(read -> !read.isPatient());
                impatient.forEach(read -> read.fail(now.refusal()));
            }
        }
    }

    /** From here on every read is refused. */
    public void refuse(RaftException ended) {
        refusal = ended;
    }

    /** Fails all reads that still wait. Loop only, after {@link #refuse}. */
    public void end(RaftException ended) {
        PendingRead read;
        while ((read = incoming.poll()) != null) {
            read.fail(ended);
        }
        waiting.forEach(each -> each.fail(ended));
        waiting.clear();
        ReadBatch ofStale;
        while ((ofStale = stale.poll()) != null) {
            handedOver.add(ofStale);
        }
        handedOver.forEach(batch ->
                batch.reads().forEach(each -> each.fail(ended))); // a state machine that hangs would never answer them
        handedOver.clear();
        if (round != null) {
            round.reads.forEach(each -> each.fail(ended));
            round = null;
        }
    }
}
