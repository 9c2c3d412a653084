package io.reactorraft.internal.snapshot;

import io.reactorraft.Alarm;
import io.reactorraft.Consistency;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.read.Reader;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.stream.CommitStreams;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.Metric;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Takes snapshots of this node's state (§7), one at a time, and deletes the log that they replace.
 *
 * <pre>
 *   capture (apply thread) ▶ save (store's thread, while entries are applied) ▶ mark (log) ▶ marked ▶ compact
 * </pre>
 *
 * <p>A snapshot is due
 *
 * <ul>
 *   <li>when the log since the latest one exceeds {@link RaftConfig#snapshotLogBytes} and the size of that snapshot, so that snapshots
 *       never cost more writing than the log;
 *   <li>when that log has {@link RaftConfig#snapshotEntries}, if that is set;
 *   <li>when an entry was passed over, so that a corrected state machine never meets it again and applies it;
 *   <li>when other groups share the log, and this one keeps too many of its files, or the log is near its budget;
 *   <li>when a temporary log has filled its disk;
 *   <li>when a follower needs one, or the latest one cannot be read;
 *   <li>when somebody asks.
 * </ul>
 *
 * <p>A snapshot that fails changes nothing. It is tried again after {@link RaftConfig#snapshotPause}, which doubles with each failure:
 * a disk that is too small for it is not filled again and again.
 *
 * <p><b>Threads.</b> {@link #consider} on the apply thread; everything else on any.
 */
public final class SnapshotTaker {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTaker.class);

    /** Failures after which the pause is not doubled any more. */
    static final int MOST_DOUBLINGS = 6;

    /** A group may keep so many times of a shared log what it may have of its own since its latest snapshot. */
    static final int HELD_SNAPSHOTS = 4;

    private final NodeContext node;
    private final NodeSettings settings;
    private final NodeServices services;
    private final Applier<?, ?> applier;
    private final SnapshotTransfers transfers;
    private final AtomicReference<@Nullable UnderWay> underWay = new AtomicReference<>();
    private final Disposable.Swap work = Disposables.swap();
    private volatile String unreadable = "";
    private final SnapshotAlarm alarm;
    private final SharedLog shared;
    private final LogHolds holds;
    private final boolean isTemporary;
    private final LogTail tail = new LogTail();
    private volatile long tidiedBytes; // of the log, when the latest snapshot that has shortened it was captured

    private volatile Last last = new Last(SnapshotMetadata.getDefaultInstance(), 0);
    private volatile @Nullable Long endedNanos;

    /** The newest snapshot, and how much of the log had been applied by then. */
    private record Last(SnapshotMetadata snapshot, long logBytes) {}

    /**
     * A snapshot that is being taken: it is told to those who wait, or given up.
     *
     * @param progressNanos when the store took a buffer of it; null: it is not being saved yet
     * @param isDecided set by whoever comes first: the mark of the saved snapshot, or {@link #settle}
     */
    private record UnderWay(
            Sinks.One<SnapshotMeta> told,
            Sinks.Empty<Void> givenUp,
            AtomicReference<@Nullable Long> progressNanos,
            AtomicBoolean isDecided) {}

    public SnapshotTaker(NodeContext node, Applier<?, ?> applier, CommitStreams streams) {
        this.node = node;
        this.settings = node.settings();
        this.services = node.services();
        this.applier = applier;
        this.isTemporary = services.log().isTemporary();
        this.alarm = new SnapshotAlarm(settings.config().slowApply());
        this.shared = new SharedLog(services.log(), settings.groupId());
        this.transfers = new SnapshotTransfers(
                settings, services, node::nanoTime, () -> applier.view().logBytes(), new SnapshotTransfers.Report() {
                    @Override
                    public void ended(String peer, boolean there) {
                        node.loop().post(core -> core.reportSnapshot(peer, there));
                    }

                    @Override
                    public void unreadable(SnapshotMetadata snapshot) {
                        SnapshotTaker.this.unreadable(snapshot);
                    }
                });
        this.holds = new LogHolds(transfers, streams, this::affordableHold);
    }

    /** Snapshots on their way to other members, and from them. */
    public SnapshotTransfers transfers() {
        return transfers;
    }

    /** Why the log grows, members cannot be brought up to date, or no entry can be skipped. Any thread. */
    public List<Alarm> alarms() {
        return shared.withAlarm(ownAlarms());
    }

    private List<Alarm> ownAlarms() {
        UnderWay now = underWay.get();
        List<Alarm> ofOwn = alarm.alarms(now == null ? null : now.progressNanos.get(), node.nanoTime());
        if (!ofOwn.isEmpty()) {
            return ofOwn;
        }
        List<Alarm> ofTransfers = transfers.alarms(applier.view().index());
        return ofTransfers.isEmpty() ? applier.alarms() : ofTransfers;
    }

    /** Whether a snapshot is being taken here. Any thread. */
    public boolean isTaking() {
        return underWay.get() != null;
    }

    /** Brings the state to this snapshot, before the loop begins. The default instance stands for none. */
    public Mono<Void> recover(SnapshotMetadata snapshot) {
        return snapshot.getIndex() == 0
                ? Mono.empty()
                : applier.recover(snapshot).then(Mono.fromRunnable(() -> beginsWith(snapshot)));
    }

    /** Notes the snapshot that the state began with, at the start or because a leader sent it. Apply thread. */
    public void beginsWith(SnapshotMetadata snapshot) {
        last = new Last(snapshot, applier.view().logBytes());
        tidiedBytes = last.logBytes;
    }

    /** Takes a snapshot if it is due. After each batch. */
    public void consider() {
        AppliedView view = applier.view();
        holds.applied(view.index(), view.logBytes());
        if (isTemporary) {
            tail.applied(view.index(), view.logBytes());
        }
        startIfDue();
    }

    /**
     * How far the log may grow, counted as {@link AppliedView#logBytes}, while its next snapshot is taken. There is no bound if that
     * snapshot may be long in coming.
     */
    public long logBound() {
        if (alarm.failures() > 0 || !settings.config().snapshotPause().isZero()) {
            return Long.MAX_VALUE;
        }
        long due = Math.min(dueBytes(), Long.MAX_VALUE / 4);
        return tidiedBytes + due + Math.max(due, LogTail.KEPT_BYTES);
    }

    private long dueBytes() {
        return Math.max(settings.config().snapshotLogBytes(), last.snapshot.getSizeBytes());
    }

    private void startIfDue() {
        RaftConfig config = settings.config();
        Last before = last;
        long bytes = applier.view().logBytes() - before.logBytes;
        long entries = applier.view().index() - before.snapshot.getIndex();
        boolean due = bytes > dueBytes() || (config.snapshotEntries() > 0 && entries >= config.snapshotEntries());
        if (due && applier.mayCapture() && !isBehindTheMark()) {
            start(config.snapshotPause());
        }
    }

    /**
     * Whether the log is marked with a snapshot that the state has yet to reach. Then that one was damaged, and the
     * node began with an older one.
     */
    private boolean isBehindTheMark() {
        return applier.view().index()
                < services.log().snapshotMark(settings.groupId()).getIndex();
    }

    /** Replaces a snapshot that cannot be read by a new one, at the same index if nothing was applied since. */
    private void unreadable(SnapshotMetadata snapshot) {
        unreadable = snapshot.getSnapshotId();
        if (!isBehindTheMark()) {
            start(settings.config().electionTimeout());
        }
    }

    /** Once a tick: takes a snapshot if a follower needs a newer one, an entry was passed over, or the log lacks room. */
    public void tick(RawNode core) {
        long latest = last.snapshot.getIndex();
        boolean isWanted = core.wantsSnapshot() && applier.view().index() > latest;
        if (isWanted || (applier.view().skippedIndex() > latest && !isBehindTheMark())) {
            start(settings.config().electionTimeout());
        } else if (shared.wantsSnapshot(applier.view().index()) && applier.mayCapture() && !isBehindTheMark()) {
            start(settings.config().electionTimeout());
        } else if (keepsOthersFiles() && applier.mayCapture() && !isBehindTheMark()) {
            start(settings.config().snapshotPause());
        } else if (mustMakeRoom() && applier.mayCapture() && !isBehindTheMark()) {
            start(settings.config().electionTimeout());
        } else if (services.log().isFull()) {
            startIfDue(); // no further batch may come
        }
    }

    private boolean mustMakeRoom() {
        return isTemporary && services.log().isFull();
    }

    /** Whether this group alone keeps much of a log that it shares. */
    private boolean keepsOthersFiles() {
        return services.log().heldBytes(settings.groupId()) / HELD_SNAPSHOTS > dueBytes();
    }

    private void start(Duration pause) {
        Long ended = endedNanos;
        Duration least =
                pause.isZero() && alarm.failures() > 0 ? settings.config().heartbeatInterval() : pause;
        long nanos = least.toNanos() << Math.min(Math.max(alarm.failures() - 1, 0), MOST_DOUBLINGS);
        if (underWay.get() == null && (ended == null || node.nanoTime() - ended >= nanos)) {
            endedNanos = node.nanoTime(); // the latest one may be new enough, and then none is run
            take(0).subscribe(taken -> {}, failed -> {}); // failures have been logged
        }
    }

    /**
     * Takes a snapshot that holds everything acknowledged so far, on whichever member. If no leader answers, it holds what this node has.
     */
    public Mono<SnapshotMeta> takeCurrent(Reader reader) {
        Duration patience = settings.config().electionTimeout().multipliedBy(2);
        return reader.read(Consistency.LINEARIZABLE, index -> index)
                .timeout(patience, Mono.just(0L), node.threads().timers())
                .onErrorReturn(RaftException.class, 0L)
                .flatMap(this::take);
    }

    /**
     * Takes a snapshot that holds the entry at {@code index}, which is applied. If such a one is being taken, the caller gets that one. If
     * nothing was applied since the latest one, the caller gets the latest.
     */
    private Mono<SnapshotMeta> take(long index) {
        return Mono.defer(() -> {
            Last newest = last;
            boolean isThere = newest.snapshot.getSizeBytes() > 0
                    && !newest.snapshot.getSnapshotId().equals(unreadable)
                    && newest.snapshot.getIndex() == applier.view().index()
                    && newest.snapshot.getIndex() >= index;
            if (isThere) { // the log before it may not have been deleted yet
                return tidy(newest).thenReturn(meta(newest.snapshot)).onErrorResume(failed -> {
                    if (failed instanceof NoSuchFileException) { // somebody has deleted it
                        unreadable = newest.snapshot.getSnapshotId();
                        return take(index);
                    }
                    return Mono.just(meta(newest.snapshot));
                });
            }
            UnderWay mine = new UnderWay(Sinks.one(), Sinks.empty(), new AtomicReference<>(), new AtomicBoolean());
            UnderWay others = underWay.compareAndExchange(null, mine);
            if (others == null) {
                run(mine);
            }
            return (others == null ? mine : others)
                    .told
                    .asMono() // it may have been captured before the caller's write
                    .flatMap(taken -> taken.index() >= index ? Mono.just(taken) : take(index));
        });
    }

    private void run(UnderWay mine) {
        long begun = node.nanoTime();
        Mono<SnapshotMetadata> saved = capture()
                .switchIfEmpty(Mono.error(() -> new RaftException.Overloaded(
                        "there is no state to take a snapshot of just now",
                        settings.config().electionTimeout())))
                .flatMap(captured -> save(captured, mine))
                .takeUntilOther(mine.givenUp.asMono());
        Disposable.Swap own = Disposables.swap();
        work.update(own); // first: this snapshot may end, and the next one begin, before subscribe returns
        own.update(saved.doFinally(end -> {
                    ended(mine);
                    mine.told.tryEmitError(
                            new RaftException.Stopped("the node stopped before its snapshot was taken", null));
                })
                .subscribe(
                        snapshot -> {
                            alarm.taken();
                            long took = node.nanoTime() - begun;
                            report(snapshot, took);
                            node.record(Metric.SNAPSHOT_SAVE_DURATION, took);
                            ended(mine); // first: those who are told may need a newer one
                            mine.told.tryEmitValue(meta(snapshot));
                            if (isTemporary) { // proposals may wait for this snapshot, or for the next one
                                node.loop().post(core -> startIfDue());
                            }
                        },
                        failure -> mine.told.tryEmitError(failed(failure))));
    }

    private void report(SnapshotMetadata snapshot, long nanos) {
        String line = settings.logPrefix() + " took a snapshot at index " + snapshot.getIndex() + ", "
                + snapshot.getSizeBytes() + " bytes in " + nanos / 1_000_000 + " ms";
        if (isTemporary) {
            LOG.debug(line); // there may be many in a second
        } else {
            LOG.info(line);
        }
    }

    /** Empty if there is no state to capture: the applier has halted or applies entries again, or a snapshot replaces the state. */
    private Mono<ReplicatedState.Captured> capture() {
        return Mono.create(sink -> applier.betweenBatches(() -> {
            try {
                sink.success(applier.capture());
            } catch (Throwable failed) { // the application failed, and the state is as it was
                sink.error(failed);
                if (failed instanceof LinkageError) {
                    node.lifecycle().fail(failed);
                }
            }
        }));
    }

    private void ended(UnderWay which) {
        if (underWay.compareAndSet(which, null)) {
            endedNanos = node.nanoTime();
        }
    }

    private Mono<SnapshotMetadata> save(ReplicatedState.Captured captured, UnderWay which) {
        which.progressNanos.set(node.nanoTime());
        return services.snapshots()
                .save(
                        captured.metadata(),
                        captured.content().doOnNext(buffer -> which.progressNanos.set(node.nanoTime())))
                .flatMap(saved -> which.isDecided.getAndSet(true)
                        ? discard(saved).then(Mono.<SnapshotMetadata>never())
                        : mark(saved))
                .flatMap(saved -> {
                    Last newest = new Last(saved, captured.logBytes());
                    last = newest;
                    return tidy(newest).thenReturn(saved);
                });
    }

    /**
     * Marks the log with the snapshot. If the log refuses the mark, the file is deleted, because nothing would ever
     * name it.
     */
    private Mono<SnapshotMetadata> mark(SnapshotMetadata saved) {
        return services.log()
                .mark(settings.groupId(), saved)
                .thenReturn(saved)
                .onErrorResume(
                        refused -> refused instanceof DiskFullException || refused instanceof IllegalArgumentException,
                        refused -> discard(saved).then(Mono.error(refused)));
    }

    private Mono<Void> discard(SnapshotMetadata saved) {
        return services.snapshots().discard(saved).onErrorComplete();
    }

    /** Deletes older snapshots and the part of the log that this one replaces. */
    private Mono<Void> tidy(Last newest) {
        return services.snapshots()
                .marked(newest.snapshot)
                .flatMap(older -> compact(older, newest))
                .doOnSuccess(done -> tidiedBytes = newest.logBytes);
    }

    private Mono<Void> compact(long older, Last newest) {
        long keep = newest.snapshot.getIndex() - settings.config().keepEntries();
        // No start ever falls back on the older snapshot of a temporary log. Beyond its own size, a snapshot is cheaper
        // to send.
        long unneeded = isTemporary ? tail.cut(newest.logBytes, newest.snapshot.getSizeBytes()) : older;
        long needed = keepsOthersFiles() ? newest.snapshot.getIndex() : Math.min(unneeded, keep);
        long held = holds.compactTo(newest.logBytes);
        long upTo = mustMakeRoom() ? newest.snapshot.getIndex() : Math.min(needed, held);
        upTo = shared.compactTo(upTo, newest.snapshot.getIndex());
        return upTo > 0 ? services.log().compact(settings.groupId(), upTo) : Mono.empty();
    }

    /**
     * Gives up a snapshot that is being taken, because a leader's snapshot replaces the state. It would come too late,
     * and keep two states in memory.
     */
    public void giveUp() {
        UnderWay now = underWay.get();
        if (now != null) {
            giveUp(now, "a snapshot of the leader's takes the place of the state that was being saved");
        }
    }

    /**
     * Gives up a snapshot that is being saved, because it may hold an entry that is about to be undone. If the log is being marked with it
     * already, waits for the end.
     */
    public Mono<Void> settle() {
        UnderWay now = underWay.get();
        if (now == null) {
            return Mono.empty();
        }
        if (!now.isDecided.getAndSet(true)) {
            giveUp(now, "an entry is being skipped, and the state that was being saved may hold it");
        }
        return now.told.asMono().onErrorComplete().then();
    }

    private void giveUp(UnderWay which, String why) {
        which.told.tryEmitError(
                new RaftException.Overloaded(why, settings.config().electionTimeout()));
        which.givenUp.tryEmitEmpty();
    }

    /** A temporary log is to stay short. */
    private long affordableHold() {
        return isTemporary ? Math.min(dueBytes(), LogHolds.MAX_HELD_BYTES / 2) * 2 : LogHolds.MAX_HELD_BYTES;
    }

    private RaftException failed(Throwable failure) {
        if (failure instanceof RaftException.Overloaded noState) { // there is no state just now, which is no failure
            LOG.debug("{} takes no snapshot: {}", settings.logPrefix(), noState.getMessage());
            return noState;
        }
        alarm.failed(failure);
        node.record(Metric.SNAPSHOT_SAVE_FAILURES, 1);
        LOG.warn("{} took no snapshot, and tries again later: {}", settings.logPrefix(), failure.toString());
        LOG.debug("why", failure);
        return failure instanceof RaftException known
                ? known
                : new RaftException.Overloaded(
                        "the snapshot failed: " + failure.getMessage(),
                        settings.config().snapshotPause());
    }

    /** Takes and sends no more; one under way is discarded. Those who wait for it are told. */
    public void end(RaftException why) {
        UnderWay waiting = underWay.get();
        work.dispose();
        if (waiting != null) {
            waiting.told.tryEmitError(why);
        }
        transfers.end(why);
    }

    private static SnapshotMeta meta(SnapshotMetadata snapshot) {
        return new SnapshotMeta(snapshot.getTerm(), snapshot.getIndex(), snapshot.getSizeBytes());
    }
}
