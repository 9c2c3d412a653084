package io.reactorraft.internal.groupstore;

import io.reactorraft.proto.GroupRecord;
import io.reactorraft.spi.GroupStore;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Reads and replaces the group's record, and measures for how long nobody has renewed it. One object serves all memberships of an instance.
 *
 * <p><b>Threads.</b> The control queue; {@link #latest} on any thread.
 */
public final class SharedRecord {

    static final String NAME = "group";

    private static final long VERSIONS_PER_MILLI = 1_000;

    private static final Duration REFUSAL_LIFE = Duration.ofSeconds(30);

    private final StoreContext context;
    private final StoreCalls calls;
    private final StoreHealth health;
    private final StoreClock clock;
    private final RenewalWatch watch;
    private volatile RecordVersion latest = RecordVersion.NONE;
    private @Nullable Long writeFailedNanos;

    SharedRecord(StoreCalls calls, StoreHealth health) {
        this.context = calls.context();
        this.calls = calls;
        this.health = health;
        this.clock = new StoreClock(calls);
        this.watch = new RenewalWatch(context);
    }

    public RecordVersion latest() {
        return latest;
    }

    /** Emits also if there is no record. */
    public Mono<RecordVersion> read() {
        return Mono.defer(() -> {
            long known = latest.version();
            clock.readIfDue();
            return calls.read(NAME)
                    .map(row -> see(
                            row.version(),
                            Envelope.parse(NAME, GroupRecord.parser(), Envelope.open(NAME, row.value())),
                            known))
                    .switchIfEmpty(
                            Mono.fromSupplier(() -> see(GroupStore.ABSENT, GroupRecord.getDefaultInstance(), known)))
                    .doOnNext(seen -> health.readSucceeded())
                    .doOnError(error -> failed(error, false));
        });
    }

    /** The same, for one who waits for the lease. It takes a second call if the renewal may be older than this instance knows. */
    public Mono<RecordVersion> readWithAge() {
        return read().flatMap(seen -> watch.lacksAge() && seen.isDated()
                ? clock.read().map(storeMillis -> aged(seen, storeMillis)).defaultIfEmpty(seen)
                : Mono.just(seen));
    }

    /** The store's time is from after the write, so a clock that was set back only makes the record younger. */
    private RecordVersion aged(RecordVersion seen, long storeMillis) {
        if (latest.version() == seen.version() && watch.lacksAge()) {
            watch.hasAge(Duration.ofMillis(storeMillis)
                    .minusMillis(seen.record().getWritten().getStoreMillis()));
            latest = latest.withUnrenewedFor(watch.unrenewedFor());
        }
        return latest;
    }

    /** Gives the record the time of this write. Empty if the record has changed. After an error the write may have happened: read again. */
    public Mono<RecordVersion> replace(RecordVersion before, GroupRecord content) {
        return Mono.defer(() -> {
            // Versions follow the clock, so a record that was deleted does not come back with a version that somebody
            // expects.
            long version = Math.max(before.version() + 1, context.millis() * VERSIONS_PER_MILLI);
            GroupRecord next = dated(content, version);
            return calls.replace(NAME, before.version(), version, next.toByteString())
                    .doOnNext(isWritten -> {
                        writeFailedNanos = null;
                        health.writeEnded("");
                        clock.readIfDue();
                    })
                    .mapNotNull(isWritten -> isWritten ? see(version, next, before.version()) : null)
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

    /** False for a while after a failed write. A full or read-only store answers reads, and the leadership would go round. */
    boolean mayTakeWrites() {
        return writeFailedNanos == null || context.since(writeFailedNanos).compareTo(REFUSAL_LIFE) > 0;
    }

    private void failed(Throwable error, boolean isWrite) {
        watch.failed(isWrite);
        clock.forget();
        health.failed(error);
    }

    private RecordVersion see(long version, GroupRecord record, long knownBefore) {
        RecordVersion before = latest;
        boolean isTurnedBack = version < knownBefore;
        if (version < before.version() && !isTurnedBack) {
            return before; // a later call has overtaken this one
        }
        boolean isSameRenewal = record.getOrigin().equals(before.record().getOrigin())
                && record.getRenewals() == before.record().getRenewals();
        watch.saw(isSameRenewal && !isTurnedBack);
        if (isTurnedBack) {
            health.turnedBack(version == GroupStore.ABSENT ? "was deleted" : "was replaced by an older one");
            watch.hasAge(Duration.ZERO); // the group has renewed since the time in this record
        }
        long millis = (long) record.getLeaseMillis() + record.getHoldMillis();
        Duration lasts = Duration.ofMillis(
                isSameRenewal || isTurnedBack ? Math.max(millis, before.lasts().toMillis()) : millis);
        latest = watch.sighting(version, record, lasts);
        return latest;
    }
}
