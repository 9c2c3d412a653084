package io.reactorraft.internal.store;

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
    private volatile Sighting latest = Sighting.NONE;
    private @Nullable Long firstSeenNanos;
    private @Nullable Long writeFailedNanos;

    SharedRecord(StoreCalls calls, StoreHealth health) {
        this.context = calls.context();
        this.calls = calls;
        this.health = health;
    }

    public Sighting latest() {
        return latest;
    }

    /** Emits also if there is no record. */
    public Mono<Sighting> read() {
        return Mono.defer(() -> {
            long known = latest.version();
            return calls.read(NAME)
                    .map(row -> see(
                            row.version(),
                            Envelope.parse(NAME, GroupRecord.parser(), Envelope.open(NAME, row.value())),
                            known))
                    .switchIfEmpty(
                            Mono.fromSupplier(() -> see(GroupStore.ABSENT, GroupRecord.getDefaultInstance(), known)))
                    .doOnNext(seen -> health.readSucceeded())
                    .doOnError(this::failed);
        });
    }

    /** Empty if the record has changed. After an error the write may have happened: read again. */
    public Mono<Sighting> replace(Sighting before, GroupRecord next) {
        return Mono.defer(() -> {
            // Versions follow the clock, so a record that was deleted does not come back with a version that somebody
            // expects.
            long version = Math.max(before.version() + 1, context.millis() * VERSIONS_PER_MILLI);
            return calls.replace(NAME, before.version(), version, next.toByteString())
                    .doOnNext(isWritten -> {
                        writeFailedNanos = null;
                        health.writeEnded("");
                    })
                    .mapNotNull(isWritten -> isWritten ? see(version, next, before.version()) : null)
                    .doOnError(error -> {
                        writeFailedNanos = context.nanoTime();
                        health.writeEnded(StoreContext.reason(error));
                    })
                    .doOnError(this::failed);
        });
    }

    /** False for a while after a failed write. A full or read-only store answers reads, and the leadership would go round. */
    boolean mayTakeWrites() {
        return writeFailedNanos == null || context.since(writeFailedNanos).compareTo(REFUSAL_LIFE) > 0;
    }

    /** The store may have failed the leader, too. So the leader gets a whole lease to come back. */
    private void failed(Throwable error) {
        firstSeenNanos = null;
        health.failed(error);
    }

    private Sighting see(long version, GroupRecord record, long knownBefore) {
        Sighting before = latest;
        boolean isTurnedBack = version < knownBefore;
        if (version < before.version() && !isTurnedBack) {
            return before; // a later call has overtaken this one
        }
        if (isTurnedBack) {
            health.turnedBack(version == GroupStore.ABSENT ? "was deleted" : "was replaced by an older one");
        }
        boolean isSameRenewal = record.getOrigin().equals(before.record().getOrigin())
                && record.getRenewals() == before.record().getRenewals();
        long first = isSameRenewal && firstSeenNanos != null ? firstSeenNanos : context.nanoTime();
        long millis = (long) record.getLeaseMillis() + record.getHoldMillis();
        Duration lasts = Duration.ofMillis(
                isSameRenewal || isTurnedBack ? Math.max(millis, before.lasts().toMillis()) : millis);
        firstSeenNanos = first;
        latest = new Sighting(version, record, context.since(first), lasts);
        return latest;
    }
}
