package io.reactorraft.internal.snapshot;

import io.reactorraft.Alarm;
import io.reactorraft.Consistency;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.codec.LossyValueException;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.catchup.CatchUps;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.read.Reader;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Note;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.stream.CommitStreams;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Metric;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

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
 *   <li>when a follower needs a file ({@link CatchUps}), or the latest one cannot be read;
 *   <li>when a thin snapshot can take the place of a full one ({@link FullOrThinSnapshot});
 *   <li>when a state that could not be saved has changed, since it may be repaired;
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

    private final NodeContext node;
    private final NodeSettings settings;
    private final NodeServices services;
    private final Applier<?, ?> applier;
    private final CatchUps catchUps;
    private final AtomicReference<@Nullable SnapshotRun> underWay = new AtomicReference<>();
    private final Disposable.Swap work = Disposables.swap();
    private volatile String unreadable = "";
    private final SharedLogPressure shared;
    private final LogCompaction compaction;
    private final FullOrThinSnapshot kinds;
    private final BooleanSupplier hasJoined;
    private final boolean isTemporary;
    private volatile long tidiedBytes; // of the log, when the latest snapshot that has shortened it was captured
    private volatile long triedIndex; // that was applied when the latest attempt began

    private volatile Last last = new Last(SnapshotMetadata.getDefaultInstance(), 0);

    /** The newest snapshot, and how much of the log had been applied by then. */
    private record Last(SnapshotMetadata snapshot, long logBytes) {}

    public SnapshotTaker(NodeContext node, Applier<?, ?> applier, CommitStreams streams, BooleanSupplier hasJoined) {
        this.node = node;
        this.settings = node.settings();
        this.services = node.services();
        this.applier = applier;
        this.hasJoined = hasJoined;
        this.isTemporary = services.log().isTemporary();
        this.shared = new SharedLogPressure(services.log(), settings.groupId());
        this.catchUps = new CatchUps(node, applier, this::unreadable);
        boolean hasStore = applier.machines().store() != null;
        this.compaction = new LogCompaction(node, shared, catchUps.heldLog(), streams, this::dueBytes, hasStore);
        this.kinds = new FullOrThinSnapshot(node, hasStore);
    }

    /** Snapshots on their way to other members, and from them. */
    public CatchUps catchUps() {
        return catchUps;
    }

    /** Why the log grows, or members cannot be brought up to date. Any thread. */
    public List<Alarm> alarms() {
        List<Alarm> ofRoom = catchUps.roomAlarms(last.snapshot.getSizeBytes());
        List<Alarm> all = new ArrayList<>(shared.withAlarm(ownAlarms()));
        all.addAll(applier.haltedState().alarms());
        all.addAll(ofRoom);
        return all;
    }

    private List<Alarm> ownAlarms() {
        String unsaved = applier.machines().whyUnsaved();
        if (unsaved != null) {
            String cure = ". A leader in this state refuses all its commands but one that repairs the state";
            return List.of(new Alarm(Alarm.Kind.SNAPSHOTS_FAIL, "takes no snapshots, because " + unsaved + cure));
        }
        SnapshotRun now = underWay.get();
        for (boolean isFull : new boolean[] {false, true}) {
            Long progressNanos = now != null && now.isFull == isFull ? now.progressNanos() : null;
            List<Alarm> ofOwn = kinds.attempts(isFull).alarms(progressNanos, node.nanoTime());
            if (!ofOwn.isEmpty()) {
                return ofOwn;
            }
        }
        return catchUps.received().alarms(applier.view().index());
    }

    /** Whether a snapshot is being taken here. Any thread. */
    public boolean isTaking() {
        return underWay.get() != null;
    }

    /** Brings the state to this snapshot or note, before the loop begins. The default instance stands for none. */
    public Mono<Void> recover(SnapshotMetadata snapshot) {
        return snapshot.getIndex() == 0
                ? Mono.empty()
                : applier.recover(snapshot).then(Mono.fromRunnable(() -> beginsWith(snapshot)));
    }

    /** Notes the snapshot that the state began with, at the start or because a leader sent it. Apply thread. */
    public void beginsWith(SnapshotMetadata snapshot) {
        last = Note.isThin(snapshot)
                ? new Last(services.log().snapshotMark(settings.groupId()), 0) // a note is no snapshot of the log
                : new Last(snapshot, applier.view().logBytes());
        tidiedBytes = last.logBytes;
    }

    /** Takes a snapshot if it is due. After each batch. */
    public void consider() {
        compaction.applied(applier.view());
        startIfDue();
    }

    /**
     * How far the log may grow, counted as {@link AppliedView#logBytes}, while its next snapshot is taken. There is no bound if that
     * snapshot may be long in coming.
     */
    public long logBound() {
        if (kinds.attempts(true).hasFailed()
                || !settings.config().snapshotPause().isZero()) {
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
        if (due && mayTake()) {
            start(kinds.isNextFull() ? config.snapshotPause() : Duration.ZERO); // a thin snapshot costs next to nothing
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

    /** Once a tick: takes a snapshot if a follower needs a newer one, an entry was passed over, or the disk has more than it needs. */
    public void tick(RawNode core) {
        SnapshotMetadata latest = last.snapshot;
        AppliedView view = applier.view();
        boolean isWanted = catchUps.tick(core) && (view.index() > latest.getIndex() || Note.isThin(latest));
        followCatchUps();
        boolean mayFree = !compaction.waitsForMember();
        if (isWanted) {
            start(settings.config().electionTimeout(), true);
        } else if (view.skippedIndex() > latest.getIndex() && !isBehindTheMark() && !isReplayingFromBeforeItJoined()) {
            start(settings.config().electionTimeout());
        } else if (mayFree && shared.wantsSnapshot(view.index()) && mayTake()) {
            start(settings.config().electionTimeout());
        } else if (mayFree && compaction.keepsOthersFiles() && mayTake()) {
            start(settings.config().snapshotPause());
        } else if ((compaction.mustMakeRoom() || hasNeedlessCopy()) && mayTake()) {
            start(settings.config().electionTimeout());
        } else if (mayBeRepaired() && mayTake()) {
            start(settings.config().electionTimeout());
        } else if (services.log().isFull()) {
            startIfDue(); // no further batch may come
        }
    }

    /** Whether the other groups of a shared log need a snapshot of this one, or the alarm of that log has changed. Any thread. */
    public boolean needsTick() {
        return shared.wantsSnapshot(applier.view().index())
                || compaction.keepsOthersFiles()
                || shared.hasAlarmChanged();
    }

    /** The time until {@link #tick} has work, unless something else happens. Loop only. */
    public long nanosUntilDue() {
        boolean isDue = isTaking()
                || needsTick()
                || mayBeRepaired()
                || applier.view().skippedIndex() > last.snapshot.getIndex();
        return isDue ? 0 : catchUps.nanosUntilDue();
    }

    private void followCatchUps() {
        if (catchUps.needsFile() && kinds.attempts(true).hasFailed()) {
            catchUps.fileFailed();
        }
        SnapshotRun now = underWay.get();
        if (kinds.tick(catchUps.needsFile()) && now != null && now.isFull) {
            now.giveUpUnlessMarked("the follower that it was for does not get it");
        }
        compaction.tick();
    }

    /** While a follower gets the file of a store, the log is held at that file, and another snapshot would only take room. */
    private boolean mayTake() {
        return applier.mayCapture()
                && !catchUps.needsFile()
                && !isBehindTheMark()
                && !isBeingFounded()
                && !isReplayingFromBeforeItJoined();
    }

    /** A new member had no say in skips from before it joined. It may have applied such an entry, which no snapshot may hold. */
    private boolean isReplayingFromBeforeItJoined() {
        return !hasJoined.getAsBoolean() && !services.log().isFull();
    }

    /** Members that a group is founded with ask each other for its first entry, which they find by the mark before it. */
    private boolean isBeingFounded() {
        SnapshotMetadata latest = last.snapshot;
        return latest.getTerm() == Genesis.TERM && applier.view().index() <= latest.getIndex() + 1;
    }

    /** Whether the latest snapshot is a copy of a store that nobody needs. A restarted node needs it if it has missed a skip. */
    private boolean hasNeedlessCopy() {
        return node.lifecycle().hasCaughtUp()
                && !kinds.keepsFull()
                && last.snapshot.getIndex() > 0
                && !Note.isThin(last.snapshot);
    }

    private boolean mayBeRepaired() {
        return (applier.machines().whyUnsaved() != null
                        || kinds.attempts(kinds.isNextFull()).isRefused())
                && applier.view().index() > Math.max(triedIndex, last.snapshot.getIndex());
    }

    private void start(Duration pause) {
        start(pause, kinds.isNextFull());
    }

    private void start(Duration pause, boolean isFull) {
        SnapshotAttempts attempts = kinds.attempts(isFull);
        if (underWay.get() == null && attempts.isRested(pause, node.nanoTime())) {
            attempts.ended(node.nanoTime()); // the latest one may be new enough, and then none is run
            take(0, isFull).subscribe(taken -> {}, failed -> {}); // failures have been logged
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
                .doOnNext(index -> kinds.asked())
                .flatMap(index -> take(index, true))
                .doOnNext(taken -> kinds.asked()) // a large snapshot may take longer than it is to be kept
                .map(SnapshotTaker::meta);
    }

    /**
     * Takes a snapshot that holds the entry at {@code index}, which is applied. If such a one is being taken, the caller gets that one. If
     * nothing was applied since the latest one, the caller gets the latest. A thin snapshot never stands in for a full one.
     */
    private Mono<SnapshotMetadata> take(long index, boolean isFull) {
        return Mono.defer(() -> {
            SnapshotRun next = underWay.get();
            Last newest = last;
            boolean isThere = (next == null || next.isFull == isFull) && isCurrent(newest.snapshot, index, isFull);
            return isThere ? reuse(newest, index, isFull) : runOrJoin(index, isFull);
        });
    }

    private boolean isCurrent(SnapshotMetadata snapshot, long index, boolean isFull) {
        return snapshot.getSizeBytes() > 0
                && !snapshot.getSnapshotId().equals(unreadable)
                && snapshot.getIndex() == applier.view().index()
                && snapshot.getIndex() >= index
                && Note.isThin(snapshot) != isFull;
    }

    /** The log before the snapshot may not have been deleted yet. */
    private Mono<SnapshotMetadata> reuse(Last newest, long index, boolean isFull) {
        return tidy(newest).thenReturn(newest.snapshot).onErrorResume(failed -> {
            if (failed instanceof NoSuchFileException) { // somebody has deleted it
                unreadable = newest.snapshot.getSnapshotId();
                return take(index, isFull);
            }
            return Mono.just(newest.snapshot);
        });
    }

    /** A snapshot that is under way may have been captured before the caller's write, or be thin. Another one follows then. */
    private Mono<SnapshotMetadata> runOrJoin(long index, boolean isFull) {
        SnapshotRun mine = new SnapshotRun(node, isFull);
        SnapshotRun awaited = Objects.requireNonNullElse(underWay.compareAndExchange(null, mine), mine);
        if (awaited.equals(mine)) {
            run(mine);
        }
        boolean isTooThin = isFull && !awaited.isFull;
        return awaited.told
                .asMono()
                .onErrorResume(failed -> isTooThin && !awaited.equals(underWay.get()), failed -> take(index, true))
                .flatMap(taken -> taken.getIndex() >= index && !(isFull && Note.isThin(taken))
                        ? Mono.just(taken)
                        : take(index, isFull));
    }

    private void run(SnapshotRun mine) {
        long begun = node.nanoTime();
        triedIndex = applier.view().index();
        Mono<SnapshotMetadata> saved = (mine.isFull
                        ? applier.capture().full()
                        : applier.capture().thin())
                .filter(captured -> mine.isFull || !kinds.isNextFull()) // somebody has just got the latest, full one
                .switchIfEmpty(Mono.error(() -> new RaftException.Overloaded(
                        "there is no state to take a snapshot of just now",
                        settings.config().electionTimeout())))
                .flatMap(captured -> save(captured, mine))
                .takeUntilOther(mine.givenUp());
        Disposable.Swap own = Disposables.swap();
        work.update(own); // first: this snapshot may end, and the next one begin, before subscribe returns
        own.update(saved.doFinally(end -> {
                    ended(mine);
                    mine.told.tryEmitError(
                            new RaftException.Stopped("the node stopped before its snapshot was taken", null));
                })
                .subscribe(
                        snapshot -> {
                            kinds.attempts(mine.isFull).forgetFailures();
                            kinds.attempts(false).forgetFailures(); // a full snapshot shortens the log, too
                            long took = node.nanoTime() - begun;
                            report(snapshot, took);
                            node.record(Metric.SNAPSHOT_SAVE_DURATION, took);
                            ended(mine); // first: those who are told may need a newer one
                            mine.told.tryEmitValue(snapshot);
                            if (isTemporary) { // proposals may wait for this snapshot, or for the next one
                                node.loop().post(core -> startIfDue());
                            }
                        },
                        failure -> {
                            RaftException why = failed(mine, failure);
                            ended(mine);
                            mine.told.tryEmitError(why);
                        }));
    }

    private void report(SnapshotMetadata snapshot, long nanos) {
        String line = settings.logPrefix() + " took a " + (Note.isThin(snapshot) ? "thin " : "") + "snapshot at index "
                + snapshot.getIndex() + ", " + snapshot.getSizeBytes() + " bytes in " + nanos / 1_000_000 + " ms";
        if (isTemporary) {
            LOG.debug(line); // there may be many in a second
        } else {
            LOG.info(line);
        }
    }

    private void ended(SnapshotRun which) {
        if (underWay.compareAndSet(which, null)) {
            kinds.attempts(which.isFull).ended(node.nanoTime());
        }
    }

    private Mono<SnapshotMetadata> save(ReplicatedState.Captured captured, SnapshotRun which) {
        return which.saveAndMark(captured).flatMap(saved -> {
            Last newest = new Last(saved, captured.logBytes());
            last = newest;
            return tidy(newest).thenReturn(saved);
        });
    }

    /** Deletes older snapshots and the part of the log that this one replaces. */
    private Mono<Void> tidy(Last newest) {
        return services.snapshots()
                .marked(newest.snapshot)
                .flatMap(older -> compaction.compact(older, newest.snapshot, newest.logBytes))
                .doOnSuccess(done -> tidiedBytes = newest.logBytes);
    }

    /**
     * Gives up a snapshot that is being taken, because a leader's snapshot replaces the state. It would come too late,
     * and keep two states in memory.
     */
    public void giveUp() {
        SnapshotRun now = underWay.get();
        if (now != null) {
            now.giveUp("a snapshot of the leader's takes the place of the state that was being saved");
        }
    }

    /**
     * Gives up a snapshot that is being saved, because it may hold an entry that is about to be undone. If the log is being marked with it
     * already, waits for the end.
     */
    public Mono<Void> settle() {
        catchUps.cancelCaptures();
        SnapshotRun now = underWay.get();
        if (now == null) {
            return Mono.empty();
        }
        now.giveUpUnlessMarked("an entry is being skipped, and the state that was being saved may hold it");
        return now.told.asMono().onErrorComplete().then();
    }

    private RaftException failed(SnapshotRun which, Throwable failure) {
        if (failure instanceof RaftException.Overloaded noState) { // there is no state just now, which is no failure
            LOG.debug("{} takes no snapshot: {}", settings.logPrefix(), noState.getMessage());
            return noState;
        }
        boolean isRefusal =
                failure instanceof LossyValueException || applier.machines().whyUnsaved() != null;
        kinds.attempts(which.isFull).failed(failure, isRefusal);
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
        SnapshotRun waiting = underWay.get();
        work.dispose();
        if (waiting != null) {
            waiting.told.tryEmitError(why);
        }
        catchUps.end(why);
    }

    private static SnapshotMeta meta(SnapshotMetadata snapshot) {
        return new SnapshotMeta(snapshot.getTerm(), snapshot.getIndex(), snapshot.getSizeBytes());
    }
}
