package io.reactorraft.internal.groupstore;

import io.reactorraft.proto.GroupRecord;
import io.reactorraft.spi.GroupStore;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Reads the group's record, and replaces it by compare-and-set. All of an instance's calls for that record pass through
 * one object, which outlives the memberships. So this class can keep the latest known version, measure how long the
 * lease has gone without a renewal, and notice that the record was deleted or restored from a backup.
 *
 * <p><b>Threads.</b> Runs on the control queue. Any thread may call {@link #latest}.
 */
public final class SharedRecord {

    /** The name of the group's record in the store. */
    static final String NAME = "group";

    /** Scales the wall clock to versions, which leaves room for many writes in one millisecond. */
    private static final long VERSIONS_PER_MILLI = 1_000;

    /** How long a failed write keeps this instance from offering to lead. See {@link #mayTakeWrites}. */
    private static final Duration WRITE_FAILURE_VALIDITY = Duration.ofSeconds(30);

    private final StoreContext context;
    private final StoreCalls calls;
    private final StoreHealth health;
    private final FailoverWindow window;
    private final StoreClock clock;
    private final RenewalWatch watch;
    private volatile RecordExpiry latest = RecordExpiry.NONE;

    /** When the latest write failed, or null if the store has answered that write. */
    private @Nullable Long writeFailedNanos;

    /** The version that this instance's latest write has stored, or -1 if that write may not be the last. */
    private volatile long writtenVersion = -1;

    private long timesTurnedBack;

    SharedRecord(StoreCalls calls, StoreHealth health, FailoverWindow window) {
        this.context = calls.context();
        this.calls = calls;
        this.health = health;
        this.window = window;
        this.clock = new StoreClock(calls);
        this.watch = new RenewalWatch(context);
    }

    /**
     * Returns the latest known version without calling the store. Its durations are those of the time of that read or
     * write.
     */
    public RecordExpiry latest() {
        return latest;
    }

    /** Reads the record. If the store has no record, the result has the version {@link GroupStore#ABSENT}. */
    public Mono<RecordExpiry> read() {
        return inTurn(() -> {
            clock.readIfDue();
            return calls.read(NAME)
                    .map(row -> see(
                            row.version(),
                            RecordEnvelope.parse(NAME, GroupRecord.parser(), RecordEnvelope.open(NAME, row.value()))))
                    .switchIfEmpty(Mono.fromSupplier(() -> see(GroupStore.ABSENT, GroupRecord.getDefaultInstance())))
                    .doOnNext(seen -> health.readSucceeded())
                    .doOnError(error -> failed(error, false));
        });
    }

    /** Skips the read if the latest known version is this instance's own write. A compare-and-set notices any change. */
    Mono<RecordExpiry> readUnlessJustWritten() {
        return Mono.defer(() -> isJustWritten() ? Mono.just(latest) : read());
    }

    /** Returns whether the latest known version is this instance's own write. */
    boolean isJustWritten() {
        return latest.version() == writtenVersion;
    }

    /** Counts how often the store has shown that it has lost writes of the record. */
    long timesTurnedBack() {
        return timesTurnedBack;
    }

    /** Has the next write begin with a read, after a failure or because another member leads. Any thread may call this. */
    void forgetOwnWrite() {
        writtenVersion = -1;
    }

    /** A call and the handling of its answer take one turn, so the answers are seen in the order of the calls. */
    private Mono<RecordExpiry> inTurn(Supplier<Mono<RecordExpiry>> call) {
        return calls.queue().inTurn(Mono.defer(call));
    }

    /**
     * Reads the record for an instance that waits for the lease to run out. If the renewal may be much older than this
     * instance has seen, a second call reads the store's clock. An instance therefore need not wait a whole lease for a
     * group that died long ago.
     */
    public Mono<RecordExpiry> readWithAge() {
        return read().flatMap(seen -> watch.lacksAge() && seen.isDated()
                ? clock.read().map(storeMillis -> aged(seen, storeMillis)).defaultIfEmpty(seen)
                : Mono.just(seen));
    }

    /**
     * Works out the record's age from the store's time. That time was read after the record, so a clock that was set
     * back in between only makes the record look younger, which is safe.
     */
    private RecordExpiry aged(RecordExpiry seen, long storeMillis) {
        if (latest.version() == seen.version() && watch.lacksAge()) {
            watch.setAge(Duration.ofMillis(storeMillis)
                    .minusMillis(seen.record().getWritten().getStoreMillis()));
            latest = latest.withUnrenewedFor(watch.unrenewedFor());
        }
        return latest;
    }

    /**
     * Replaces the record if it still has the given version, and adds the time of this write. The result is empty if
     * the record has changed. After an error the write may have happened all the same, so the caller must read again.
     */
    public Mono<RecordExpiry> replace(RecordExpiry before, GroupRecord content) {
        return inTurn(() -> {
            if (latest.version() > before.version()) {
                return Mono.empty(); // The record has changed while this write waited for its turn.
            }
            // Versions follow the wall clock. If they began at 1, a record that was deleted and created again could
            // reach a version that a writer of the old group still expects.
            long version = Math.max(before.version() + 1, context.millis() * VERSIONS_PER_MILLI);
            GroupRecord next = dated(content, version);
            FailoverWindow.Moment sent = window.now();
            writtenVersion = -1;
            return calls.replace(NAME, before.version(), version, RecordEnvelope.seal(next))
                    .doOnNext(isWritten -> {
                        writeFailedNanos = null;
                        health.writeEnded("");
                        clock.readIfDue();
                    })
                    .filter(isWritten -> isWritten)
                    .map(isWritten -> {
                        writtenVersion = version;
                        window.extend(sent);
                        return see(version, next);
                    })
                    .doOnError(error -> {
                        writeFailedNanos = context.nanoTime();
                        health.writeEnded(StoreContext.reason(error));
                    })
                    .doOnError(error -> failed(error, true));
        });
    }

    private GroupRecord dated(GroupRecord content, long version) {
        GroupRecord.Builder record = content.toBuilder().clearWritten();
        clock.upperBound()
                .ifPresent(
                        millis -> record.getWrittenBuilder().setVersion(version).setStoreMillis(millis));
        return record.build();
    }

    /**
     * Returns false for a while after a write has failed. A full or read-only store still answers reads. Without this
     * check, every follower would keep offering to lead, and the leadership would go round in circles.
     */
    public boolean mayTakeWrites() {
        return writeFailedNanos == null || context.since(writeFailedNanos).compareTo(WRITE_FAILURE_VALIDITY) > 0;
    }

    private void failed(Throwable error, boolean isWrite) {
        watch.failed(isWrite);
        clock.forget();
        health.failed(error);
    }

    /** Notes the version that a call has shown, and returns it. */
    private RecordExpiry see(long version, GroupRecord record) {
        RecordExpiry before = latest;
        boolean isTurnedBack = before.isLostIn(version, record);
        boolean isSameRenewal = record.getOrigin().equals(before.record().getOrigin())
                && record.getRenewals() == before.record().getRenewals();
        watch.saw(isSameRenewal && !isTurnedBack);
        if (isTurnedBack) {
            health.turnedBack(version == GroupStore.ABSENT ? "was deleted" : "was replaced by an older one");
            timesTurnedBack++;
            window.close();
            // The group has renewed since the time in this older record, so the record's age must not count.
            watch.setAge(Duration.ZERO);
        }
        // The leader may confirm a grant at the very end of its lease, so the two times add up. Only a new renewal may
        // shorten the wait: after a deletion or a restore, the group that was last seen may still be working.
        long millis = (long) record.getLeaseMillis() + record.getHoldMillis();
        Duration lasts = Duration.ofMillis(
                isSameRenewal || isTurnedBack ? Math.max(millis, before.lasts().toMillis()) : millis);
        latest = watch.recordVersion(version, record, lasts);
        return latest;
    }
}
