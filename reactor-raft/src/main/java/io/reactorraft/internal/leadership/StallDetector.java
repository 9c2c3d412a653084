package io.reactorraft.internal.leadership;

import io.reactorraft.Alarm;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.internal.context.Lifecycle;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.log.LogQueue;
import io.reactorraft.internal.snapshot.SnapshotTaker;
import io.reactorraft.internal.threads.TaskWatchdog;
import io.reactorraft.proto.Fitness;
import io.reactorraft.proto.Message;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.Metric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sees whether this node's disk, state machine and subscribers keep up, raises alarms, and says what part the node may take in
 * elections:
 *
 * <ul>
 *   <li>A disk that does not answer can make no vote durable: the node neither votes nor campaigns.
 *   <li>On a full disk the node could append nothing: it votes, and does not stand.
 *   <li>A state machine that hangs or has halted gets nothing done: a leader hands over ({@link LeadershipHandover}).
 *   <li>A node that restores a snapshot, or is about to stop, tells its leader so, and is not chosen to lead ({@link Successors}).
 * </ul>
 *
 * <p><b>Threads.</b> Loop only, but for the methods that say otherwise.
 */
public final class StallDetector {
    private static final Logger LOG = LoggerFactory.getLogger(StallDetector.class);

    /** A subscriber that has not returned by then blocks the thread that signals. */
    public static final Duration SUBSCRIBER_LIMIT = Duration.ofSeconds(5);

    private final NodeContext node;
    private final LongSupplier appliedIndex;
    private final long electionTimeoutNanos;
    private final TaskWatchdog subscribers;
    private List<Alarm> alarms = List.of();
    private @Nullable Alarm undone;
    private boolean suspected;
    private boolean isCopying;
    private boolean isTimerHeld;
    private volatile boolean slow;
    private volatile boolean halted;
    private volatile boolean restores;
    private volatile boolean isAboutToStop;
    private volatile boolean stalled;
    private volatile boolean full;
    private volatile String whyFull = "";

    public StallDetector(NodeContext node, LongSupplier appliedIndex) {
        this.node = node;
        this.appliedIndex = appliedIndex;
        this.electionTimeoutNanos = node.config().electionTimeout().toNanos();
        this.subscribers = new TaskWatchdog(
                node.signals(),
                SUBSCRIBER_LIMIT,
                () -> node.settings().logPrefix() + ": a subscriber, on the thread that signals,");
    }

    /** Once a tick. */
    public void tick(RawNode core, LogQueue log, Applier<?, ?> applier, SnapshotTaker snapshots) {
        long now = node.nanoTime();
        LogStore store = node.services().log();
        update(
                log.stalledNanos(now),
                store.isFull() || log.isHeldUp(),
                applier.tick(now, core.durableCommitIndex()),
                subscribers.isBlocked(now),
                applier.halt());
        lookAtState(core.commitIndex());
        isCopying = snapshots.catchUps().isCopying();
        raise(snapshots.alarms());
        raise(applier.application().checks().alarms(applier.view()));
    }

    /** Whether the next {@link #tick} may find something wrong with a node that has been fit. Any thread. */
    public boolean needsTick(Applier<?, ?> applier) {
        return node.services().log().isFull()
                || node.signals().backlog() > 0
                || applier.application().isBusy();
    }

    private void raise(List<Alarm> further) {
        if (!further.isEmpty()) {
            alarms = Stream.concat(alarms.stream(), further.stream()).toList();
        }
    }

    /**
     * Takes in how the node is.
     *
     * @param diskQuietNanos for how long an append has been outstanding while none was completed
     * @param diskFull whether the log has no room for entries
     */
    void update(
            long diskQuietNanos,
            boolean diskFull,
            boolean slowApply,
            boolean signalsBlocked,
            @Nullable ApplierHalt halt) {
        boolean quiet = diskQuietNanos > electionTimeoutNanos;
        boolean wasStalled = stalled;
        stalled = quiet
                && suspected; // twice in a row: after a pause of the process the answer may just come after this tick
        suspected = quiet;
        slow = slowApply;
        halted = halt != null;
        if (stalled != wasStalled) {
            LOG.warn(
                    "{} {}",
                    node.settings().logPrefix(),
                    stalled ? stalledMessage() : "gets answers of its disk again");
        }
        if (full != diskFull) {
            full = diskFull;
            whyFull = full ? lack() : "";
            LOG.warn("{} {}", node.settings().logPrefix(), full ? fullMessage() : "has room on its disk again");
        }
        record(Metric.DISK_FULL, full);
        record(Metric.DISK_STALLED, stalled);
        record(Metric.APPLIER_HALTED, halted);
        record(Metric.APPLY_SLOW, slow);
        alarms = alarms(halt, signalsBlocked);
    }

    /** A state that ends before the log begins is being replaced by a snapshot. */
    void lookAtState(long commitIndex) {
        long applied = appliedIndex();
        restores = applied < commitIndex
                && applied + 1 < node.services().log().view(node.groupId()).firstIndex();
    }

    /** Adds to an answer to a heartbeat what the leader cannot know. A fit node that has applied all it can adds nothing. */
    public Message tell(Message answer) {
        lookAtState(answer.getKnownCommit());
        long applied = appliedIndex();
        Fitness now = fitness();
        return now == Fitness.FIT && applied > 0 && applied >= answer.getKnownCommit()
                ? answer
                : answer.toBuilder().setAppliedIndex(applied).setFitness(now).build();
    }

    /** How far the state is. The core counts a snapshot as applied once the log has it. Any thread. */
    long appliedIndex() {
        return appliedIndex.getAsLong();
    }

    /** Whether this node could lead, as its peers are told. Any thread. */
    public Fitness fitness() {
        if (stalled || full) {
            return stalled ? Fitness.DISK_IS_STALLED : Fitness.DISK_IS_FULL;
        }
        if (restores) {
            return Fitness.RESTORES;
        }
        if (halted || slow) {
            return halted ? Fitness.HALTED : Fitness.HANGS;
        }
        return isAboutToStop() ? Fitness.ABOUT_TO_STOP : Fitness.FIT;
    }

    /** The application has said that this node stops soon. Any thread. */
    public void preparesToStop() {
        isAboutToStop = true;
        node.loop().wake(); // A sleeping node has to tell its leader.
    }

    boolean isAboutToStop() {
        return isAboutToStop || node.lifecycle().state().compareTo(Lifecycle.State.STOPPING) >= 0;
    }

    private void record(Metric metric, boolean isRaised) {
        node.record(metric, isRaised ? 1 : 0);
    }

    private List<Alarm> alarms(@Nullable ApplierHalt halt, boolean signalsBlocked) {
        List<Alarm> raised = new ArrayList<>();
        if (stalled) {
            raised.add(new Alarm(Alarm.Kind.DISK_STALLED, stalledMessage()));
        }
        if (full) {
            raised.add(new Alarm(Alarm.Kind.DISK_FULL, fullMessage()));
        }
        if (halt != null) {
            raised.add(new Alarm(Alarm.Kind.APPLIER_HALTED, halt.message()));
        }
        if (undone != null) {
            raised.add(undone);
        }
        if (slow) {
            raised.add(slowAlarm());
        }
        if (signalsBlocked) {
            raised.add(new Alarm(
                    Alarm.Kind.SUBSCRIBER_BLOCKS,
                    "a subscriber has blocked the thread that signals for more than " + SUBSCRIBER_LIMIT
                            + ": the log has a dump of it"));
        }
        return List.copyOf(raised);
    }

    /** The group has skipped this entry, which this member had applied, or may have applied. */
    public void undid(long index, boolean isCertain) {
        String message = "the group has skipped the entry at index " + index + ", which this member "
                + (isCertain ? "had applied" : "may have applied")
                + ". Clients may have been told that the command succeeded, and later results and reads may rest on it."
                + " Check what depends on the command, and then restart this member to clear the alarm";
        LOG.error("{}: {}", node.settings().logPrefix(), message);
        Alarm raised = new Alarm(Alarm.Kind.WRITE_UNDONE, message);
        undone = raised;
        alarms = Stream.concat(alarms.stream().filter(each -> each.kind() != raised.kind()), Stream.of(raised))
                .toList(); // at once: the process may not live until the next tick
    }

    /** Also while the node starts, and cannot tell the rest yet. */
    public Alarm slowAlarm() {
        return new Alarm(
                Alarm.Kind.SLOW_APPLY,
                "the state machine has not returned, or not restored a snapshot, for more than "
                        + node.config().slowApply() + ": if its thread hangs, the log has a dump of it");
    }

    private String stalledMessage() {
        return "has had no answer of its disk for an election timeout ("
                + node.config().electionTimeout() + ") and does not lead until it has: look at "
                + node.settings().dataDir();
    }

    private String fullMessage() {
        String lacks = node.services().log().whyFull();
        return lacks.isEmpty()
                ? "has a full disk: it does not lead, and appends nothing, until there is room on the disk of "
                        + node.settings().dataDir() + "; then it goes on by itself. Make room before you restart it"
                : "cannot go on with its log in " + node.settings().dataDir()
                        + ", so it does not lead, and appends nothing: " + lacks;
    }

    private String lack() {
        String lacks = node.services().log().whyFull();
        return lacks.isEmpty() ? "the disk of " + node.settings().dataDir() + " is full" : lacks;
    }

    /** Why the log takes no entries, as peers are told; empty: it takes them. Any thread. */
    public String whyFull() {
        return whyFull;
    }

    /** What is wrong with this node. */
    public List<Alarm> alarms() {
        return alarms;
    }

    /** Whether this node may stand for election. Any thread. */
    public boolean mayCampaign() {
        return !stalled && !full;
    }

    /** Whether this node may vote. Any thread. */
    boolean mayVote() {
        return !stalled;
    }

    /** Whether this node would get anything done as a leader. */
    boolean isFitToLead() {
        return mayCampaign() && !slow && !halted;
    }

    /** A node that could not lead well leaves it to the others for an election timeout. */
    boolean mayCampaignEarly() {
        return isFitToLead() && fitness() != Fitness.RESTORES;
    }

    /** While the timer is held, this node votes, but no time passes towards a campaign of its own. */
    void holdElectionTimer(boolean isHeld) {
        isTimerHeld = isHeld;
    }

    /** Whether this leader brings a member up to date by a snapshot, which another leader would begin again. */
    boolean isCopying() {
        return isCopying;
    }

    boolean isDiskStalled() {
        return stalled;
    }

    /** Time passes by a tick; not for a node that may not vote, as time brings elections. */
    public void passTime(RawNode core) {
        if (core.role() == RaftRole.LEADER || (mayVote() && !isTimerHeld)) {
            core.tick();
        }
    }
}
