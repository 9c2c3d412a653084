package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.context.GroupLease.NoWrites;
import io.reactorraft.internal.groupstore.LogRows.End;
import io.reactorraft.internal.groupstore.LogRows.Row;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.StoredLog;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Copies a leader's entries to the store, and lets the leader commit them. One row is under way at a time, and the next row takes all
 * entries that have come meanwhile. {@link LeaseRenewals} owns one writer for its term.
 *
 * <pre>
 *   write the record ─┬─ no usable log ─▶ store a snapshot, and begin a log
 *        ▲            └─ find the end of the log ─▶ append ─┐
 *        └───────────────────── any failure ────────────────┘
 * </pre>
 *
 * <p>A row is added only under a version of the record that this leader has written. So whoever writes the record and then reads the log
 * sees every row that was confirmed, and one of the two writers has to begin again. That holds for a new leader and for a takeover, and
 * depends on no clock.
 *
 * <p><b>Threads.</b> Runs on the control queue. Any thread may call {@link #whyNoWrites}.
 */
final class LogWriter {

    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    /** So many failures in a row raise the alarm. One or two are the usual cost of a lost race. */
    private static final int FAILURES_UNTIL_ALARM = 4;

    private static final NoWrites BEGINS = new NoWrites("the leader still prepares the log in the store", true);

    private final LeaderRecord record;
    private final StoreAccess store;
    private final StoreContext context;
    private final LocalNode<?, ?> member;
    private final LogSnapshots snapshots;
    private final Disposable.Swap work = Disposables.swap();
    private final Disposable.Swap check = Disposables.swap();
    private volatile @Nullable NoWrites noWrites = BEGINS;
    private boolean hasBegun;
    private boolean lacksStoredEntries;

    /** The log that this leader continues, and its end. Null while it has to find them. */
    private @Nullable Open open;

    /** What {@link #open} was before the latest attempt to find the log. */
    private @Nullable Open lastOpen;

    /** The last row of the open log when the latest renewal was drafted. */
    private long draftedRow;

    /** The last row that was seen to exist after a later renewal. A failover that loses it also loses that renewal. */
    private long checkedRow;

    /** The value of {@link SharedRecord#timesTurnedBack} when this leader last had a log that it could trust. */
    private long trustedTimes;

    private boolean needsNewLog;
    private int failures;
    private String failure = "";
    private long failedNanos;

    /** When the store last answered a step towards a stored write, or null if it has not. */
    private @Nullable Long stepNanos;

    private record Open(StoredLog log, End end) {}

    LogWriter(LeaderRecord record, LocalNode<?, ?> member) {
        this.record = record;
        this.store = record.store();
        this.context = store.context();
        this.member = member;
        this.snapshots = new LogSnapshots(record, member);
        this.trustedTimes = store.record().timesTurnedBack();
        // Otherwise the first renewal begins the work, and saves this writer a write of the record.
        work.update(member.storeFeed()
                .awaited(record.term())
                .publishOn(context.control())
                .subscribe(nothing -> {}, this::failed, this::restart));
    }

    private void restart() {
        hasBegun = true;
        close();
        pauseWrites();
        work.update(Mono.defer(this::findLog)
                .then(Mono.defer(this::appendNext).repeat().then())
                .publishOn(context.control())
                .subscribe(nothing -> {}, this::failed));
    }

    private void failed(Throwable error) {
        close();
        failure = StoreContext.reason(error);
        failedNanos = context.nanoTime();
        noWrites = new NoWrites("the leader cannot store writes: " + failure, true);
        store.record().forgetOwnWrite();
        Duration pause = failures++ == 0 ? Duration.ZERO : RETRY_PAUSE;
        if (error instanceof SavedStates.UnsavableException) {
            failures = FAILURES_UNTIL_ALARM;
            pause = LeaseTimes.RENEWAL;
        }
        work.update(context.pause(pause).subscribe(due -> restart()));
    }

    private void close() {
        check.update(null);
        lastOpen = open == null ? lastOpen : open;
        open = null;
    }

    /** The reason of an earlier failure is kept, since it says more. */
    private void pauseWrites() {
        noWrites = Objects.requireNonNullElse(noWrites, BEGINS);
    }

    /** After its own write, no earlier write of the record or of a row can land unnoticed. */
    private Mono<Void> findLog() {
        Mono<RecordExpiry> own = record.isOwn() ? record.read() : record.edit(same -> same);
        return own.map(RecordExpiry::record).flatMap(named -> {
            stepNanos = context.nanoTime();
            return !record.namesOwnLog(named) || needsNewLog || isTurnedBack() ? beginLog(named) : continueLog(named);
        });
    }

    private boolean isTurnedBack() {
        return store.record().timesTurnedBack() != trustedTimes;
    }

    private Mono<Void> beginLog(GroupRecord before) {
        pauseWrites();
        needsNewLog = true;
        long times = store.record().timesTurnedBack();
        return snapshots.beginLog(before).flatMap(after -> {
            needsNewLog = false;
            trustedTimes = times;
            StoredLog log = after.record().getLog();
            return store.rows().end(log).doOnNext(end -> opened(log, end)).then();
        });
    }

    /** Goes on after the last row, if this leader has the entry with which that row ends. */
    private Mono<Void> continueLog(GroupRecord named) {
        StoredLog log = named.getLog();
        return store.rows()
                .end(log)
                .doOnNext(end -> requireConfirmedRows(log, end))
                .doOnError(UnreadableException.class, lost -> store.health().turnedBack("names a log that lacks rows"))
                .onErrorComplete(UnreadableException.class)
                .filter(end -> end.last().content().getLastChecksum() != 0)
                .flatMap(end -> member.storeFeed()
                        .entry(record.term(), end.last().lastIndex())
                        .publishOn(context.control())
                        .map(own ->
                                LogRows.checksum(own) == end.last().content().getLastChecksum()
                                        ? Mono.<Void>fromRunnable(() -> opened(log, end))
                                        : giveWay()))
                .defaultIfEmpty(Mono.defer(() -> beginLog(named)))
                .flatMap(step -> step);
    }

    /** A lost row must not be written again with other entries, since a snapshot may be about to name it. */
    private void requireConfirmedRows(StoredLog log, End end) {
        Open before = lastOpen;
        if (before != null
                && before.log.getWriter().equals(log.getWriter())
                && before.end.whole().number() > end.whole().number()) {
            throw UnreadableException.damaged(
                    LogRows.nameOf(log, before.end.whole().number()), "it is missing");
        }
    }

    /** Only a store that has let two voters continue alone leads here. The member then gives its group up. */
    private Mono<Void> giveWay() {
        lacksStoredEntries = true;
        noWrites = new NoWrites("the store has entries that the leader lacks", false);
        return Mono.never();
    }

    private void opened(StoredLog log, End end) {
        open = new Open(log, end);
        stepNanos = context.nanoTime();
        checkedRow = log.getLastRow();
        draftedRow = checkedRow;
        allowWrites();
    }

    private void allowWrites() {
        NoWrites before = noWrites;
        noWrites = snapshots.isLogFull()
                ? new NoWrites(
                        "the log in the store is full, because no snapshot can be stored: " + snapshots.failure(),
                        false)
                : null;
        if (before != null && noWrites == null) {
            member.wake();
        }
    }

    private Mono<Void> appendNext() {
        Open now = Objects.requireNonNull(open);
        Row last = now.end.last();
        return member.storeFeed()
                .next(record.term(), last.lastIndex(), LogRows.BATCH_BYTES)
                .publishOn(context.control())
                .flatMap(entries -> {
                    if (entries.isEmpty()) {
                        check.update(null);
                        open = null;
                        return beginLog(store.record().latest().record());
                    }
                    List<Row> rows = LogRows.rowsOf(entries, last);
                    return Flux.fromIterable(rows)
                            .concatMap(row -> add(now.log, row), 0)
                            .then(Mono.fromRunnable(() -> appended(now.log, rows.get(rows.size() - 1))));
                });
    }

    /** The version is taken in the row's turn, since a renewal may come before it. */
    private Mono<Boolean> add(StoredLog log, Row row) {
        Mono<Boolean> inTurn = Mono.defer(() -> {
            FailoverWindow.Moment sent = store.window().now();
            return Mono.just(store.record().latest().version())
                    .filter(version -> record.isOwn() && isNamed(log) && !isTurnedBack())
                    .flatMap(version -> store.rows().add(log, row, version))
                    .filter(isAdded -> isAdded)
                    .doOnNext(isAdded -> store.window().extend(sent));
        });
        return store.calls().inTurn(inTurn).switchIfEmpty(LeaderRecord.overtaken());
    }

    private boolean isNamed(StoredLog log) {
        return store.record().latest().record().getLog().getWriter().equals(log.getWriter());
    }

    private void appended(StoredLog log, Row last) {
        open = new Open(log, End.at(last));
        stepNanos = context.nanoTime();
        failures = 0;
        snapshots.consider(store.record().latest().record(), last);
        allowWrites();
    }

    /** Adds to a renewal where the log ends, so that the next reader need not search far, and notices if rows are missing. */
    GroupRecord.Builder into(GroupRecord.Builder renewal) {
        if (!record.namesOwnLog(renewal.build())) {
            return renewal;
        }
        StoredLog.Builder log = renewal.getLogBuilder();
        log.setAppliedIndex(
                Math.max(log.getAppliedIndex(), member.applier().view().index()));
        if (log.getHaltedIndex() <= log.getAppliedIndex()) {
            log.clearHaltedIndex();
        }
        Open now = open;
        if (now != null && now.log.getWriter().equals(log.getWriter()) && !isTurnedBack()) {
            log.setLastRow(Math.max(log.getLastRow(), checkedRow));
            draftedRow = now.end.whole().number();
        }
        return renewal;
    }

    /** Follows each successful renewal. */
    void renewed(GroupRecord named) {
        Open now = open;
        if (!hasBegun || (isTurnedBack() && (now != null || noWrites == null))) {
            restart();
        } else if (now != null) {
            failures = context.since(failedNanos).compareTo(LeaseTimes.RENEWAL) > 0 ? 0 : failures;
            snapshots.consider(named, now.end.whole());
            allowWrites();
            checkRow(now.log, draftedRow);
        }
    }

    /** A failover may have lost rows but no renewal. Without further writes, nothing else would show that. */
    private void checkRow(StoredLog log, long row) {
        if (row == checkedRow) {
            return;
        }
        check.update(store.rows().exists(log, row).onErrorComplete().subscribe(exists -> {
            if (exists) {
                checkedRow = row;
            } else if (open != null) {
                restart();
            }
        }));
    }

    @Nullable
    NoWrites whyNoWrites() {
        return noWrites;
    }

    /** Why writes or snapshots keep failing, or an empty text. */
    String failure() {
        return failures >= FAILURES_UNTIL_ALARM ? failure : snapshots.failure();
    }

    /** Whether the work gets on, however slowly. */
    boolean isAdvancing() {
        return stepNanos != null
                && context.since(stepNanos).compareTo(LeaseTimes.LEASE) < 0
                && failures < FAILURES_UNTIL_ALARM;
    }

    boolean lacksStoredEntries() {
        return lacksStoredEntries;
    }

    void end() {
        work.dispose();
        check.dispose();
        snapshots.end();
    }
}
