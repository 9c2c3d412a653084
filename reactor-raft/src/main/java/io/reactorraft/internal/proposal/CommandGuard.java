package io.reactorraft.internal.proposal;

import io.reactorraft.Alarm;
import io.reactorraft.RaftException;
import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.EntryApplication;
import io.reactorraft.internal.apply.PendingProposal;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.proposal.TrialReads.Finding;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Payload;
import io.reactorraft.spi.Metric;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps commands out of the log that a member of another release cannot read. While releases differ, this node's proposals wait here until
 * {@link TrialReads} has an answer, one batch at a time. All later proposals wait behind them, so the order stays, except among
 * those that a change of the leader parks. They keep their room in the budget of proposals, which bounds the queues.
 *
 * <pre>
 *   incoming ─▶ next() ─▶ holds()? ─▶ waiting ─▶ reading ─▶ released ─▶ next() ─▶ appended, or handed to the leader
 *                                                   └─▶ refused
 * </pre>
 *
 * <p><b>Threads.</b> Loop only, but for {@link #met} and {@link #meets}.
 */
public final class CommandGuard<R> {
    /** Commands in one request, above which no further proposal joins. {@code maxAppendBytes} bounds their size. */
    static final int MAX_READ_BATCH = 1_024;

    private final NodeContext node;
    private final Machines<?, ?> machines;
    private final Queue<PendingProposal<R>> incoming;
    private final PeerPrograms programs;
    private final TrialReads trials;
    private final DroppedProperties dropped;
    private final ArrayDeque<PendingProposal<R>> waiting = new ArrayDeque<>();
    private final ArrayDeque<PendingProposal<R>> released = new ArrayDeque<>();
    private List<PendingProposal<R>> reading = List.of();
    private boolean isReading;
    private boolean isLatestReleased;

    CommandGuard(NodeContext node, MemberDirectory members, Applier<?, ?> applier, Queue<PendingProposal<R>> incoming) {
        this.node = node;
        this.machines = applier.machines();
        this.incoming = incoming;
        this.programs = new PeerPrograms(node, members, machines.program(), applier::view);
        this.trials = new TrialReads(node, members, programs);
        this.dropped = new DroppedProperties(node.settings().logPrefix(), programs);
    }

    /** A handshake with the peer has succeeded. Any thread. */
    public void met(Member peer) {
        programs.met(peer);
    }

    /** The peer is in a handshake, and has not been refused for good. Any thread. */
    public void meets(Member peer) {
        programs.meets(peer);
    }

    /** Of properties that other members have dropped. */
    public List<Alarm> alarms() {
        return dropped.alarms();
    }

    boolean hasNext() {
        return !released.isEmpty() || !incoming.isEmpty();
    }

    /** Takes the next proposal to append or to hand on. Those that were held are older than all that have come since. */
    @Nullable
    PendingProposal<R> next() {
        isLatestReleased = !released.isEmpty();
        return isLatestReleased ? released.poll() : incoming.poll();
    }

    /** Whether the proposal that {@link #next} has just given must wait. Then {@code next} gives it again, unless it is refused. */
    boolean holds(PendingProposal<R> proposal) {
        if (isLatestReleased || proposal.forwarded()) { // asking is up to the member that has handed it over
            return false;
        }
        Payload first = proposal.drafts().get(0);
        if (!isReading && !(programs.isInDoubt(first.getPart()) && EntryApplication.isCommand(first))) {
            return false;
        }
        waiting.add(proposal);
        if (!isReading) {
            isReading = true;
            node.loop().post(core -> readNext()); // after the other proposals of this turn have joined
        }
        return true;
    }

    private void readNext() {
        List<PendingProposal<R>> batch = new ArrayList<>();
        List<Payload> drafts = new ArrayList<>();
        long bytes = 0;
        PendingProposal<R> next;
        while (drafts.size() < MAX_READ_BATCH && (next = waiting.peek()) != null) {
            bytes += PendingProposal.bytes(next.drafts());
            if (!batch.isEmpty() && bytes > node.config().maxAppendBytes()) {
                break;
            }
            batch.add(waiting.remove());
            drafts.addAll(next.drafts());
        }
        reading = batch;
        isReading = !batch.isEmpty();
        if (isReading) {
            trials.read(drafts)
                    .subscribe(
                            found -> node.loop().post(core -> settle(found)),
                            failure -> node.loop().post(core -> fail(failure)));
        }
    }

    private void settle(List<Finding> found) {
        ArrayDeque<Finding> sorted = new ArrayDeque<>(
                found.stream().sorted(Comparator.comparingInt(Finding::command)).toList());
        int end = 0;
        for (PendingProposal<R> proposal : reading) {
            end += proposal.drafts().size();
            List<Finding> own = new ArrayList<>();
            while (!sorted.isEmpty() && sorted.element().command() < end) {
                own.add(sorted.remove());
            }
            String objection = objection(proposal, own);
            if (objection != null) {
                refuse(proposal, objection);
            } else if (!proposal.isDone()) {
                own.forEach(dropped::add);
                released.add(proposal);
            }
        }
        readNext();
    }

    private @Nullable String objection(PendingProposal<R> proposal, List<Finding> found) {
        for (Finding each : found) {
            String member = "the member " + each.memberId() + " runs another release of the application, and ";
            if (!each.failure().isEmpty()) {
                return member + each.failure();
            }
            EvolvingCodec<?> codec = machines.of(proposal.drafts().get(0)).evolving();
            if (codec != null && codec.isStrict()) {
                return member + "would drop these properties of the command: " + String.join(", ", each.dropped())
                        + ". Try again once all members run the same release, or leave them out of commands that do not use them";
            }
        }
        return null;
    }

    private void fail(Throwable failure) {
        reading.forEach(proposal ->
                refuse(proposal, "the command could not be checked for members of another release: " + failure));
        readNext();
    }

    /** Whether no proposal waits here, and no silent member is to be asked again. */
    boolean isIdle() {
        return !isReading && !hasNext() && programs.unsettled().stream().noneMatch(PeerPrograms.Contact::isSilent);
    }

    /** Once a tick: tells those whose time is over. */
    void tick(long nowNanos) {
        trials.tick(nowNanos);
        dropped.renew();
        if (isReading || !released.isEmpty()) {
            Stream.of(released, reading, waiting)
                    .flatMap(Collection::stream)
                    .filter(proposal -> proposal.remainingNanos(nowNanos) <= 0)
                    .forEach(
                            proposal -> refuse(
                                    proposal,
                                    "the time was over while the proposal waited for other members to read commands; try again shortly"));
            waiting.removeIf(PendingProposal::isDone);
            released.removeIf(PendingProposal::isDone);
        }
    }

    /** The node stops, and is about to refuse all that {@link #next} gives. */
    void releaseAll() {
        released.addAll(reading);
        released.addAll(waiting);
        reading = List.of();
        waiting.clear();
    }

    private void refuse(PendingProposal<R> proposal, String why) {
        if (proposal.refuse(new RaftException.Overloaded(why, node.config().electionTimeout()))) {
            node.record(Metric.PROPOSALS_REFUSED, 1);
        }
    }
}
