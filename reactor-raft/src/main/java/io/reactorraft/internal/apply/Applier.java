package io.reactorraft.internal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.RaftException;
import io.reactorraft.core.ApplyBatch;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Metric;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Applies committed entries to the state machine, in order, on the node's apply thread. {@link ReadsAwaitingApply} answers reads in between.
 *
 * <pre>
 *   loop ─ apply(ApplyBatch) ─────────▶ [ entries, or a range read from the log ] ─▶ state machine ─▶ ApplyListener.applied
 * </pre>
 *
 * <p>The state machine refuses a command by {@link RaftException.Rejected}. If it throws anything else, the applier halts in front of
 * the entry, while Raft goes on. {@link HaltAndSkip} frees it again, and {@link HaltedState} keeps its writes meanwhile.
 * A {@link LinkageError} ends the node: the program is incomplete, and no command is to blame.
 *
 * <p>{@link ApplierStage} names what it does just now. Work for the applier is bounded by the core, which hands out no more than its limit of unapplied bytes, and by the
 * limit of pending reads.
 *
 * <p><b>Threads.</b> Public methods may be called from any thread; everything else runs on the apply thread, which the
 * state machine may block.
 */
public final class Applier<C, R> {

    private final EntryApplication<R> application;
    private final ReplicatedState state;
    private final SerialQueue queue;
    private final NodeContext node;
    private final AppendedProposals<R> appended;
    private volatile @Nullable RaftException cutOff; // why the application is called no more
    private final ReadsAwaitingApply reads;
    private final ArrayDeque<ApplierJob> jobs = new ArrayDeque<>();
    private final AtomicBoolean tickWaits = new AtomicBoolean();
    private final Machines<C, R> machines;
    private final Sinks.One<AppliedView> remains = Sinks.one();
    private volatile AppliedView view;
    private long overtakenBy; // the index of the newest snapshot that is about to take the place of the log
    private final ApplierStages stages;
    private final StoreCommits commits;
    private final SnapshotRestore restoration;
    private final Rebuild rebuild;
    private final HaltAndSkip skipping;
    private final HaltedState haltedState;
    private @Nullable ApplyListener listener; // set before the first entry comes

    public Applier(NodeContext node, Machines<C, R> machines) {
        this.node = node;
        this.state = new ReplicatedState(machines);
        this.machines = machines;
        this.view = state.view();
        this.appended = new AppendedProposals<>(node.settings().id());
        this.queue = new SerialQueue(node.threads().apply(), node.lifecycle()::fail);
        this.application = new EntryApplication<>(node, state, appended, queue, () -> view.index());
        this.commits = new StoreCommits(node, state, queue, this::applyNext, this::fail);
        this.stages = new ApplierStages(queue, this::fail);
        this.restoration = new SnapshotRestore(node, state, commits, queue, this::restored, this::notRestored);
        this.rebuild = new Rebuild(node, machines, commits, stages, restoration, this::listener);
        this.skipping = new HaltAndSkip(node, state, stages, rebuild, new SkipSteps());
        this.haltedState = new HaltedState(node, state, stages, queue, rebuild, this::view, () -> cutOff != null);
        this.reads = new ReadsAwaitingApply(queue, state, stages, restoration, skipping, () -> cutOff);
    }

    /** The loop begins. From now on {@code toLoop} is told what was applied. */
    public void begin(ApplyListener toLoop) {
        listener = toLoop;
        skipping.begin();
        application.checks().begin(restoration.firstStates().areKnown());
    }

    /** Applies committed entries, and reads them from the log if they are not in memory. */
    public void apply(ApplyBatch work) {
        queue.post(() -> {
            if (!hasEnded()) {
                jobs.add(new ApplierJob(work));
                applyNext();
            }
        });
    }

    /** Where it halted; null if it applies entries. Any thread. */
    public @Nullable ApplierHalt halt() {
        return skipping.halt();
    }

    /** Whether it could undo the entry at which it halted; null if it has not halted, or has yet to find out. Any thread. */
    public ApplierHalt.@Nullable UndoCheck undoCheck() {
        return skipping.undoCheck();
    }

    public EntryApplication<R> application() {
        return application;
    }

    public ReadsAwaitingApply reads() {
        return reads;
    }

    public HaltedState haltedState() {
        return haltedState;
    }

    /** Why this node takes no commands and answers no reads; null if it does. Any thread. */
    public @Nullable RaftException refusal() {
        RaftException refused = node.lifecycle().refusal();
        ApplierHalt at = halt();
        return refused != null || at == null ? refused : at.refusal();
    }

    /** What is applied. Any thread. */
    public AppliedView view() {
        return view;
    }

    /** Shows the state to other threads, unless it has yet to come back to where it was before a rebuild. */
    private void renewView() {
        if (!isRewound()) {
            view = state.view();
        }
    }

    private boolean isRewound() {
        return state.index() < view.index();
    }

    /** The proposals of this node that are in the log and not applied yet. */
    public AppendedProposals<R> appended() {
        return appended;
    }

    public Machines<C, R> machines() {
        return machines;
    }

    /**
     * Once a tick: forgets reads that were answered or whose subscribers have left. If it has halted, it searches the
     * log for an entry that frees it.
     *
     * @param durable the last entry that is committed and durable
     * @return whether the state machine blocks the apply thread, with a batch, a query or a snapshot
     */
    public boolean tick(long nowNanos, long durable) {
        if ((reads.count() > 0 || halt() != null) && tickWaits.compareAndSet(false, true)) {
            queue.post(() -> {
                tickWaits.set(false);
                reads.purge();
                skipping.search(durable, reads.indexOfFirstCatchUp());
            });
        }
        return application.isBlocked(nowNanos) || restoration.takesLong(nowNanos);
    }

    /**
     * Entries are applied in order. So the next job waits while a range is read from the log, while the store is committed,
     * and while the applier is halted.
     */
    private void applyNext() {
        ApplierJob job;
        while (stages.now() == ApplierStage.APPLYING && mayApply() && (job = jobs.peek()) != null) {
            run(job);
        }
    }

    private boolean mayApply() {
        return cutOff == null && !commits.isUnderWay();
    }

    private void run(ApplierJob job) {
        if (!applyEntries(job)) {
            return;
        }
        if (job.readsOn(state.index())) {
            readRange(job);
        } else if (job.staysHalted) {
            haltAgain();
            renewView();
            haltedState.rebuilt();
            return;
        } else {
            jobs.poll();
            report(job, job.changes);
        }
        reads.answerDue();
        commits.commitIfDue();
    }

    private void report(ApplierJob job, List<Entry> changes) {
        if (!job.isRepeated && cutOff == null) {
            listener().applied(job.work.last(), changes, view.roster());
        }
    }

    private ApplyListener listener() {
        return Objects.requireNonNull(listener);
    }

    private void readRange(ApplierJob job) {
        Mono<List<Entry>> read = job.readAfter(state.index(), node)
                .filter(entries -> !entries.isEmpty())
                .switchIfEmpty(Mono.error(() -> new IllegalStateException(
                        "the log holds no entry " + (state.index() + 1) + ", which is committed")));
        stages.await(ApplierStage.READING, read.materialize(), signal -> {
            stages.moveTo(ApplierStage.APPLYING);
            if (signal.isOnError()) {
                giveUp(job.staysHalted, "it could not read its log", Objects.requireNonNull(signal.getThrowable()));
            } else {
                job.goOnWith(Objects.requireNonNull(signal.get()));
                applyNext();
            }
        });
    }

    /** An error while a halted member rebuilds its state does not end the node, which still votes and stores entries. */
    private void giveUp(boolean staysHalted, String what, Throwable error) {
        if (staysHalted) {
            haltAgain();
            haltedState.failed(what + ": " + error);
        } else {
            fail(error);
        }
    }

    private void haltAgain() {
        jobs.removeIf(job -> job.staysHalted);
        stages.moveTo(ApplierStage.HALTED);
    }

    private void fail(Throwable error) {
        stop();
        node.lifecycle().fail(error);
    }

    /** False if the applier has halted at one of them, or has to wait. */
    private boolean applyEntries(ApplierJob job) {
        if (!job.hasNext()) {
            return true;
        }
        long begin = node.nanoTime();
        while (job.hasNext() && cutOff == null) {
            Entry entry = job.next();
            try {
                applyOne(entry, job.changes);
            } catch (Throwable failure) { // this replica must not go past the entry, whatever the reason
                if (job.staysHalted || failure instanceof LinkageError || cutOff != null) { // no entry is to blame
                    giveUp(
                            job.staysHalted,
                            "it could not apply the entry at index " + entry.getIndex() + " again",
                            failure);
                } else {
                    halt(job, entry, failure);
                }
                return false;
            }
            queue.callHelp();
        }
        queue.progressed();
        long took = node.nanoTime() - begin;
        renewView();
        node.record(Metric.APPLY_DURATION, took);
        return cutOff == null;
    }

    private void halt(ApplierJob job, Entry entry, Throwable failure) {
        haltedState.forget();
        ApplierHalt at = skipping.haltAt(entry, failure, application.couldNotDecode(entry));
        reads.fail(at.refusal());
        renewView();
        if (!job.isRepeated) {
            listener().halted(List.copyOf(job.changes), view.roster(), skipping.configuredUpTo());
        }
        job.changes.clear();
        haltedState.rebuild(at);
    }

    private void applyOne(Entry entry, List<Entry> changes) throws InvalidProtocolBufferException {
        if (rebuild.isWithout(entry.getIndex())) {
            application.passOver(entry);
        } else if (application.apply(entry, changes)) {
            renewView();
            appended.applied(entry, null);
        }
    }

    /** Whether there is a state to capture. Any thread; only the apply thread gets an answer that lasts. */
    public boolean mayCapture() {
        return stages.now().hasWholeState() && halt() == null && view.index() > 0;
    }

    /** For snapshots and backups. */
    public StateCapture capture() {
        return new StateCapture(node, state, commits, queue, () -> mayCapture() && !isRewound() && cutOff == null);
    }

    /** For the start. */
    public SnapshotRestore restoration() {
        return restoration;
    }

    /** Brings the state to a snapshot, before the loop begins. */
    public Mono<Void> recover(SnapshotMetadata snapshot) {
        return restoration.recover(snapshot).doOnSuccess(done -> renewView());
    }

    /**
     * A snapshot is about to replace the log. Entries that were handed over before need not be applied any more, and
     * could not be read. Nothing is applied until {@link #restore}.
     */
    public void overtake(long index) {
        queue.post(() -> {
            if (hasEnded()) {
                return;
            }
            overtakenBy = Math.max(overtakenBy, index);
            stages.moveTo(ApplierStage.RESTORING);
            List<ApplierJob> given = List.copyOf(jobs);
            jobs.clear();
            given.forEach(job -> report(job, List.of()));
        });
    }

    /** The entries that a leader's snapshot has passed over, and that may have been applied here. Any thread. */
    public List<Long> undoneBy(SnapshotMetadata snapshot, long handedOut) {
        return skipping.undoneBy(snapshot, handedOut);
    }

    /** The snapshot has replaced the log: it replaces the state, too, and entries after it are applied after that. */
    public void restore(SnapshotMetadata snapshot) {
        queue.post(() -> {
            if (!hasEnded()) {
                restoration.begin(snapshot);
            }
        });
    }

    private void restored(SnapshotMetadata snapshot) {
        if (stages.now() == ApplierStage.REBUILDING) {
            Rebuild.Run run = rebuild.run();
            jobs.addFirst(ApplierJob.again(run));
            if (!run.staysHalted()) {
                reads.holdUntil(run.last()); // none sees the older state
                skipping.free();
            }
            stages.moveTo(ApplierStage.APPLYING);
            applyNext();
        } else if (!hasEnded() && !rebuild.isBegunWith(snapshot)) { // else a leader's snapshot is about to come
            renewView();
            skipping.free(); // the snapshot stands in for the entry that could not be applied
            if (snapshot.getIndex() >= overtakenBy) {
                stages.moveTo(ApplierStage.APPLYING);
            }
            listener().restored(snapshot, view.roster());
            reads.answerDue();
            applyNext();
        }
    }

    private void notRestored(Throwable error) {
        giveUp(
                stages.now() == ApplierStage.REBUILDING && rebuild.run().staysHalted(),
                "it could not restore its snapshot",
                error);
    }

    private final class SkipSteps implements HaltAndSkip.Steps {
        @Override
        public ApplyListener listener() {
            return Applier.this.listener();
        }

        @Override
        public void goOnAfter(Entry poison) {
            application.passOver(poison);
            renewView();
            stages.moveTo(ApplierStage.APPLYING);
            skipping.free();
            applyNext();
        }

        @Override
        public AppliedView view() {
            return view;
        }
    }

    private boolean hasEnded() {
        return stages.now() == ApplierStage.ENDED;
    }

    private void stop() {
        stages.moveTo(ApplierStage.ENDED);
        jobs.clear();
        restoration.end();
    }

    /**
     * Ends the applier: it finishes what it was given so far, unless it is {@link #cutOff}, fails reads that wait for an index,
     * and closes the store. Completes on the apply thread, whether or not anybody subscribes.
     */
    public Mono<Void> end(RaftException why) {
        Sinks.Empty<Void> done = Sinks.empty();
        queue.post(() -> haltedState.endWhenWhole(() -> {
            boolean isWhole = haltedState.isRebuilt()
                    || (!hasEnded() && !restoration.isUnderWay() && halt() == null && !isRewound());
            stop();
            remains.tryEmitValue(isWhole ? state.view() : null);
            reads.end(why);
            commits.end(isWhole).subscribe(nothing -> {}, this::fail, () -> queue.end(done::tryEmitEmpty));
        }));
        return done.asMono();
    }

    /** Applies no further entry and runs no further query, however many wait. Completes once no call runs, and the store is closed. */
    public Mono<Void> cutOff(RaftException why) {
        cutOff = why;
        return Mono.create(idle -> queue.post(() -> {
            haltedState.endIfDue();
            restoration.store().end();
            commits.end(false).subscribe(nothing -> {}, idle::error, idle::success);
        }));
    }

    /**
     * What the state machines hold once the applier has ended; with index 0 if it has given them nothing. Empty if a snapshot was half
     * restored, or an entry may have had half its effect.
     */
    public Mono<AppliedView> remains() {
        return remains.asMono();
    }
}
