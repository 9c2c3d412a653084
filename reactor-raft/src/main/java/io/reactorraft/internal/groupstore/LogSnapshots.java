package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.StoredLog;
import io.reactorraft.spi.GroupStore;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Stores the snapshots that the stored log follows, for the leader of one term. A snapshot is due once the log outweighs the last one.
 * So snapshots cost the database no more than the log does, and a takeover replays no more than it loads, or the writes of {@link #REST}.
 *
 * <p>A snapshot is also due once in each term, and after a change of the rules. Otherwise the store would keep what only an earlier
 * release can read, long after the members have dropped it.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
final class LogSnapshots {

    /** The weight up to which a log needs no snapshot, however small the state is, unless {@code snapshotLogBytes} is lower. */
    static final long MIN_LOG_BYTES = 4 << 20;

    /** While snapshots fail, writes are refused once the log is so many times as heavy as a snapshot is due at. */
    static final int MAX_OVERDUE = 4;

    /**
     * The least pause between two snapshots. Each changes the group record, and beside a long transaction every write has to pass over
     * all versions of that record.
     */
    static final Duration REST = Duration.ofSeconds(3);

    /** The pause after a failure, and the least pause before a trial or a snapshot that the log's weight does not call for. */
    static final Duration PAUSE = Duration.ofSeconds(10);

    /** The pause before a trial grows by a second for each this many bytes of the state. */
    private static final long TRIED_BYTES_PER_SECOND = 512 << 10;

    private static final Duration POLL = Duration.ofMillis(10);

    private final LeaderRecord record;
    private final StoreContext context;
    private final LocalNode<?, ?> member;
    private final Disposable.Swap work = Disposables.swap();
    private boolean isRunning;
    private String failure = "";
    private boolean isOverdue;
    private long triedRow;
    private long endedNanos;

    /** The rules under which this leader last began a snapshot that the record has named, or null. */
    private @Nullable Rules storedRules;

    private record Rules(int version, Map<String, Integer> ofParts) {}

    LogSnapshots(LeaderRecord record, LocalNode<?, ?> member) {
        this.record = record;
        this.context = record.store().context();
        this.member = member;
        this.endedNanos = context.nanoTime();
    }

    /** Stores a snapshot in the background if one is due. The row is the last one of the log that ends with a whole entry. */
    void consider(GroupRecord named, LogRows.Row last) {
        long weight = last.content().getWeight() - named.getLog().getFirstWeight();
        long due = Math.max(
                Math.min(MIN_LOG_BYTES, context.config().snapshotLogBytes()),
                named.getState().getBytes());
        isOverdue = weight > MAX_OVERDUE * due;
        if (isRunning || member.applier().halt() != null) {
            return;
        }
        Duration rested = context.since(endedNanos);
        if ((weight > due && rested.compareTo(REST) >= 0)
                || (rested.compareTo(PAUSE) >= 0 && !rules().equals(storedRules))) {
            run(shorten(named, last));
        } else if (isTrialDue(named, last)) {
            triedRow = last.number();
            run(applied(last.lastIndex())
                    .then(record.store()
                            .states()
                            .requireSavable(member.applier().capture().forMember())));
        }
    }

    private Rules rules() {
        AppliedView view = member.applier().view();
        return new Rules(view.rulesVersion(), view.parts());
    }

    /** The row becomes the first one of the log. A failover may have lost it, and the log would then have no beginning. */
    private Mono<RecordExpiry> shorten(GroupRecord named, LogRows.Row last) {
        StoredLog log = named.getLog();
        SharedRecord shared = record.store().record();
        long times = shared.timesTurnedBack();
        Rules rules = rules();
        return applied(Math.max(last.lastIndex(), named.getState().getPosition().getIndex()))
                .then(write(member.applier().capture().forMember()))
                .flatMap(state ->
                        record.store().rows().exists(log, last.number()).mapNotNull(exists -> exists ? state : null))
                .flatMap(state -> record.edit(
                        next -> next.getLog().getWriter().equals(log.getWriter()) && shared.timesTurnedBack() == times
                                ? cut(next, state, last)
                                : next))
                .doOnNext(after -> storedRules = rules);
    }

    /**
     * The next group can begin only with a state that can be saved. So a changed state is encoded now and then, which costs the store
     * nothing. A fault then shows while a command can still repair it.
     */
    private boolean isTrialDue(GroupRecord named, LogRows.Row last) {
        Duration pause = PAUSE.plusSeconds(named.getState().getBytes() / TRIED_BYTES_PER_SECOND);
        return (last.number() != triedRow || !failure.isEmpty())
                && context.since(endedNanos).compareTo(pause) >= 0;
    }

    private void run(Mono<?> step) {
        isRunning = true;
        work.update(step.doOnSuccess(done -> failure = "")
                .doOnTerminate(() -> endedNanos = context.nanoTime())
                .then()
                .onErrorResume(error -> {
                    failure = StoreContext.reason(error);
                    return context.pause(PAUSE).then();
                })
                .doOnTerminate(() -> isRunning = false)
                .subscribe());
    }

    private static GroupRecord.Builder cut(GroupRecord.Builder record, BlobName state, LogRows.Row last) {
        StoredLog.Builder log = record.getLogBuilder();
        log.setFirstRow(last.number())
                .setFirstWeight(last.content().getWeight())
                .setLastRow(Math.max(log.getLastRow(), last.number()));
        return record.setState(state);
    }

    /**
     * Stores a snapshot, and has the record name it with a new, empty log. No write is committed meanwhile, so the snapshot has all
     * that were.
     */
    Mono<RecordExpiry> beginLog(GroupRecord before) {
        work.update(null);
        isRunning = false;
        boolean isOwnState =
                before.getState().getPosition().getFirstTerm() == record.group().getFirstTerm();
        long savedIndex = isOwnState ? before.getState().getPosition().getIndex() : 0;
        Rules rules = rules();
        int[] checksum = {0};
        // The entry is read at once, because it may be compacted by the time that the snapshot is stored.
        Mono<ReplicatedState.Captured> capture = member.applier()
                .capture()
                .forMember()
                .delayUntil(captured -> member.storeFeed()
                        .entry(record.term(), captured.metadata().getIndex())
                        .doOnNext(entry -> checksum[0] = LogRows.checksum(entry)));
        return member.storeFeed()
                .stored(record.term(), savedIndex)
                .publishOn(context.control())
                .flatMap(committed -> applied(Math.max(committed, savedIndex)))
                .then(write(capture))
                .flatMap(state -> record.store()
                        .rows()
                        .begin(record.term(), record.id(), state.getPosition().getIndex(), checksum[0])
                        .flatMap(log -> record.edit(next -> withLog(next, state, log))))
                .doOnNext(after -> {
                    failure = "";
                    storedRules = rules;
                });
    }

    private static GroupRecord.Builder withLog(GroupRecord.Builder next, BlobName state, StoredLog log) {
        if (StatePositions.isNewer(next.getState().getPosition(), state.getPosition())) {
            throw new IllegalStateException("a later snapshot was stored meanwhile, so this one may have been removed");
        }
        return next.setState(state).setLog(log).setStateIsFinal(true);
    }

    private Mono<BlobName> write(Mono<ReplicatedState.Captured> capture) {
        return record.store()
                .states()
                .write(capture, record.id())
                .switchIfEmpty(Mono.error(() -> new IllegalStateException("the leader has no whole state just now")));
    }

    private Mono<Void> applied(long index) {
        return context.within(
                GroupStore.PATIENCE,
                Mono.fromSupplier(() -> member.applier().view().index())
                        .filter(applied -> applied >= index)
                        .repeatWhenEmpty(polls -> polls.concatMap(poll -> context.pause(POLL)))
                        .then());
    }

    /** Why the latest snapshot has failed, or an empty text. */
    String failure() {
        return failure;
    }

    /** Whether the log must not grow further. A state that its codec refuses has a rule of its own, which lets a repair through. */
    boolean isLogFull() {
        return isOverdue && !failure.isEmpty() && context.machines().whyUnsaved() == null;
    }

    void end() {
        work.dispose();
    }
}
