package io.reactorraft.internal.catchup;

import io.reactorraft.Alarm;
import io.reactorraft.RaftException;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.core.Status.ProgressState;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One node's part in bringing members up to date: as a leader, with the log that it holds and the copies that it sends, and as a follower,
 * with the snapshots that it receives.
 *
 * <p><b>Threads.</b> Loop only, but for the methods that say otherwise.
 */
public final class CatchUps implements RunLoop.Turn {
    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final GroupDiskSpace room;
    private final LogSizeIndex points = new LogSizeIndex();
    private final LogRetention held;
    private final FollowerLiveness presence;
    private final LaggingFollowers followers;
    private final OutgoingSnapshots copies;
    private final SnapshotReceiver received;
    private long ledTerm; // 0: this node does not lead
    private volatile boolean needsFile;
    private List<CatchUp> status = List.of();

    /** {@code unreadable} is told of a snapshot of this node whose file cannot be read. */
    public CatchUps(NodeContext node, Applier<?, ?> applier, Consumer<SnapshotMetadata> unreadable) {
        this.node = node;
        this.applier = applier;
        this.room = new GroupDiskSpace(node, applier.machines().store() != null);
        this.held = new LogRetention(node, room, points);
        this.presence = new FollowerLiveness(node.config().electionTimeout());
        this.followers = new LaggingFollowers(node);
        this.copies = new OutgoingSnapshots(node, applier, held, followers, presence, unreadable);
        this.received = new SnapshotReceiver(node, room);
    }

    /** Any thread. */
    public LogRetention heldLog() {
        return held;
    }

    /** Any thread. */
    public SnapshotReceiver received() {
        return received;
    }

    /** A new leader holds its log before it commits its first entry: the former leader may be restarting. */
    @Override
    public boolean take(RawNode core) {
        long term = core.role() == RaftRole.LEADER ? core.term() : 0;
        if (term != ledTerm) {
            ledTerm = term;
            forgetFollowers();
            follow(core);
        }
        return false;
    }

    private void forgetFollowers() {
        copies.forget();
        followers.forget();
        presence.follow(Map.of(), node.nanoTime());
        held.follow(Map.of(), 0);
    }

    private Map<String, PeerProgress> follow(RawNode core) {
        Map<String, PeerProgress> others = Map.of();
        if (ledTerm > 0) {
            others = new LinkedHashMap<>(core.progress());
            others.remove(node.settings().id());
        }
        presence.follow(others, node.nanoTime());
        held.follow(others, core.lastIndex());
        return others;
    }

    /** Once a tick. Answers whether a follower waits for this node to write a full snapshot. */
    public boolean tick(RawNode core) {
        take(core);
        long now = node.nanoTime();
        room.tick(held.blocks() || !copies.isEmpty(), copies.isUnderWay() || received.isUnderWay(), now);
        copies.tick(core, follow(core));
        Set<String> wanting = core.takeSnapshotWishes();
        wanting.forEach(peer -> copies.wantsState(core, peer));
        needsFile = room.hasStore() && !copies.isEmpty() && copies.needsFile();
        if (!wanting.isEmpty() && !room.hasStore() && applier.machines().whyUnsaved() != null) {
            wanting.forEach(core::sendEarlierSnapshot); // a new member may bring the release that repairs the state
        }
        received.tick(
                core.restoredIndex(),
                applier.view().index(),
                applier.restoration().loadedBytes());
        status = copies.isEmpty() && !held.blocks() && !received.isUnderWay() ? List.of() : status(now);
        return !wanting.isEmpty() && (!room.hasStore() || wanting.stream().anyMatch(copies::awaitsFile));
    }

    /** The time until {@link #tick} has work, unless something else happens. */
    public long nanosUntilDue() {
        if (!copies.isEmpty() || held.blocks() || received.isUnderWay()) {
            return 0;
        }
        return room.hasStore() ? GroupDiskSpace.SELDOM.toNanos() : Long.MAX_VALUE;
    }

    private List<CatchUp> status(long now) {
        List<CatchUp> ofCopies = copies.status(points, now);
        Stream<CatchUp> ofLog = held.status(id -> presence.answers(id, now), now).stream()
                .filter(each ->
                        ofCopies.stream().noneMatch(copy -> copy.memberId().equals(each.memberId())));
        return Stream.of(ofCopies.stream(), ofLog, received.status().stream())
                .flatMap(each -> each)
                .toList();
    }

    /** Whether a change of leader would cost a member the copy that it is getting. */
    public boolean isCopying() {
        return copies.isUnderWay();
    }

    /** As of the latest tick. */
    public List<CatchUp> status() {
        return status;
    }

    /** The core wants a follower to install this node's latest snapshot. */
    public void send(Message install) {
        if (install.getTerm() == ledTerm) {
            copies.sendsFile(install);
        }
    }

    /** Whether a follower needs a full snapshot of this node's store, or is getting one. Any thread. */
    public boolean needsFile() {
        return needsFile;
    }

    /** The full snapshot that a follower waits for has failed. */
    public void fileFailed() {
        copies.fileFailed();
    }

    /** An entry is about to be undone, and a state that is being sent may hold it. Any thread. */
    public void cancelCaptures() {
        node.loop().post(core -> copies.cancelCaptures());
    }

    /**
     * Once in an election timeout, on a leader: which followers it cannot bring up to date.
     *
     * @param isTaking whether this node is taking a snapshot. A member that was just added waits for one that names it
     */
    public List<Alarm> survey(RawNode core, Predicate<String> answers, boolean isTaking) {
        Map<String, PeerProgress> progress = core.progress();
        Predicate<String> isBusy = id -> copies.stepOf(id) != null
                || (isTaking && progress.containsKey(id) && progress.get(id).state() != ProgressState.REPLICATE);
        return followers.survey(progress, core.lastIndex(), answers, isBusy, copies::stepOf, node.nanoTime());
    }

    /** Says if this node could not receive its store again. {@code fileBytes}: the size of its latest snapshot. Any thread. */
    public List<Alarm> roomAlarms(long fileBytes) {
        return applier.view().roster().members().size() > 1 ? room.alarms(fileBytes, node.nanoTime()) : List.of();
    }

    /** Cancels all transfers for good, and tells the senders. */
    public void end(RaftException why) {
        ledTerm = 0;
        status = List.of();
        forgetFollowers();
        received.end(why);
        room.end();
    }
}
