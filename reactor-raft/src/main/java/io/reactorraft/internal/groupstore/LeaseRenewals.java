package io.reactorraft.internal.groupstore;

import io.reactorraft.RaftException;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.LeaseReport;
import io.reactorraft.proto.TermLeader;
import io.reactorraft.proto.WholeVoters;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Renews the group's lease for the leader of one term, and knows until when that leader may serve. Each renewal is a
 * compare-and-set of the group's record. A group that was replaced therefore cannot renew, and stops granting locks.
 * {@link MemberLease} creates one object for each term in which its member leads, and begins to renew once the member
 * has applied all earlier entries.
 *
 * <p>A renewal also stores the claims, the members' addresses and the end of the stored log. It is sent once a
 * second, and at once if a caller waits for a claim to be stored. Only one renewal is under way at a time, and all
 * callers that arrive meanwhile share the next renewal.
 *
 * <p><b>Threads.</b> Runs on the control queue. Any thread may call {@link #holds}.
 */
final class LeaseRenewals {

    /**
     * How far the record's ceiling lies above the present term. A group is assumed to hold fewer elections between two
     * renewals, so the next group begins above every term of this group.
     */
    static final long TERMS_AHEAD = 1_000;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    /**
     * How long a renewal waits for the apply thread. A busy state machine must not cost the lease, so after this time
     * the renewal is sent with the old claims, and confirms no new claim.
     */
    private static final Duration INVENTORY_TIMEOUT = Duration.ofSeconds(1);

    private final StoreAccess store;
    private final StoreContext context;
    private final LocalNode<?, ?> member;
    private final long term;
    private final Supplier<@Nullable WholeVoters> vouched;
    private final Runnable renewed;
    private final ClaimWriter claims;
    private final LeaderRecord record;
    private final LogWriter log;

    /** The renewal that is under way, or the pause after it. */
    private final Disposable.Swap work = Disposables.swap();

    /** Completes when the next attempt to renew has ended, whether or not the attempt succeeded. */
    private Sinks.Empty<Void> nextTry = Sinks.empty();

    /** The record as the last successful renewal wrote it. */
    private RecordExpiry written = RecordExpiry.NONE;

    /** Whether the latest attempt has succeeded. */
    private boolean lastTrySucceeded;

    /** Whether the regular pause after a success is running. A request may cut only this pause short. */
    private boolean isIdle;

    /** Whether a caller has asked for a renewal since the latest attempt began. */
    private boolean isRenewalRequested;

    /** The applied index up to which the store has confirmed the claims. */
    private long storedIndex;

    private long renewedNanos;

    /** When the lease ends by the monotonic clock. It is null before the first renewal, and after the term. */
    private volatile @Nullable Long untilNanos;

    /**
     * When the lease ends by the wall clock. The monotonic clock stands still while a machine sleeps, so without this
     * limit a leader could wake up and serve beside the next group.
     */
    private volatile long untilMillis;

    LeaseRenewals(
            StoreAccess store,
            LocalNode<?, ?> member,
            long term,
            Supplier<@Nullable WholeVoters> vouched,
            Runnable renewed) {
        this.store = store;
        this.context = store.context();
        this.member = member;
        this.term = term;
        this.vouched = vouched;
        this.renewed = renewed;
        this.claims = new ClaimWriter(store.blobs(), member.id());
        this.record = new LeaderRecord(
                store, Origins.of(member.applier().view().roster()), term, member.id(), store.newSweeper());
        this.log = new LogWriter(record, member);
        this.renewedNanos = context.nanoTime();
    }

    long term() {
        return term;
    }

    LogWriter log() {
        return log;
    }

    boolean holds() {
        return nanosLeft() > 0;
    }

    private long nanosLeft() {
        Long until = untilNanos;
        return until == null || context.millis() > untilMillis ? 0 : Math.max(0, until - context.nanoTime());
    }

    /** Returns the time since the last successful renewal, or since the election if there was no renewal. */
    Duration unrenewedFor() {
        return context.since(renewedNanos);
    }

    /** Returns whether this leader has just been elected, and has no renewal to report yet. */
    boolean isNew() {
        return untilNanos == null && unrenewedFor().compareTo(LeaseTimes.OVERDUE) < 0;
    }

    /**
     * Returns whether this leader is on the way to its first renewal. A write that waits must be stored before it, which takes several
     * calls. If the store is slow, another leader would need as long.
     */
    boolean isBeginning() {
        return untilNanos == null && log.isAdvancing();
    }

    LeaseReport report() {
        GroupRecord named = store.record().latest().record();
        return LeaseReport.newBuilder()
                .setSaveFailure(log.failure())
                .setSavedTimeMillis(named.getState().getTimeMillis())
                .setSavedBytes(named.getState().getBytes())
                .setLeaseMillis((int) TimeUnit.NANOSECONDS.toMillis(nanosLeft()))
                .setFailure(store.health().failure())
                .setStoredIndex(storedIndex)
                .build();
    }

    /**
     * Completes at once if the claims up to this index are stored, and otherwise after the next attempt to renew. An
     * attempt that is already under way does not count, since its claims may be too old. The caller must check the
     * outcome in {@link #report}.
     */
    Mono<Void> tryToStore(long index) {
        if (index <= storedIndex) {
            return Mono.empty();
        }
        Mono<Void> tried = nextTry.asMono();
        renewSoon();
        return tried;
    }

    /** Renews now, or right after the write that is under way. The pause after a failure is not cut short. */
    void renewSoon() {
        isRenewalRequested = true;
        if (isIdle) {
            renew();
        }
    }

    /** Makes one attempt to renew, and then schedules the next attempt. */
    void renew() {
        Sinks.Empty<Void> thisTry = nextTry;
        nextTry = Sinks.empty();
        SharedRecord shared = store.record();
        lastTrySucceeded = false;
        isRenewalRequested = false;
        isIdle = false;
        // The log writer also writes the record. A renewal that it has overtaken is repeated at once.
        Mono<RecordExpiry> attempt =
                record.read().doOnNext(this::forgetBlobsIfTurnedBack).flatMap(this::write);
        work.update(attempt.switchIfEmpty(Mono.defer(() -> record.isOwn() ? attempt : Mono.empty()))
                .doOnError(store.health()::failed)
                .doOnError(error -> shared.forgetOwnWrite())
                .onErrorComplete()
                .then(Mono.defer(() -> {
                    thisTry.tryEmitEmpty();
                    isIdle = lastTrySucceeded && !isRenewalRequested;
                    return context.pause(!lastTrySucceeded ? RETRY_PAUSE : isIdle ? untilNextRenewal() : Duration.ZERO);
                }))
                .doOnCancel(thisTry::tryEmitEmpty)
                .subscribe(due -> renew()));
    }

    /** Returns the rest of the regular pause, which counts from when the last renewal was sent. */
    private Duration untilNextRenewal() {
        Duration left = LeaseTimes.RENEWAL.minus(LeaseTimes.SERVING.minusNanos(nanosLeft()));
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** Forgets this leader's blobs if the store has lost a confirmed renewal, since it may have lost the blobs too. */
    private void forgetBlobsIfTurnedBack(RecordExpiry seen) {
        if (seen.version() < written.version()
                || seen.record().getRenewals() < written.record().getRenewals()) {
            claims.forgetBase();
        }
    }

    private Mono<RecordExpiry> write(RecordExpiry before) {
        Mono<ClaimInventory> taken = member.inspect(
                () -> ClaimInventory.of(context.machines(), member.applier().view()));
        return context.within(INVENTORY_TIMEOUT, taken)
                .onErrorComplete(error -> error instanceof TimeoutException || error instanceof RaftException)
                .singleOptional()
                .flatMap(inventory -> {
                    GroupRecord.Builder next = draft(before.record());
                    return inventory
                            .map(now -> claims.into(now.boundsInto(next), now))
                            .orElseGet(() -> Mono.just(next))
                            .flatMap(whole -> send(before, whole.build()))
                            .doOnNext(sent -> confirmed(sent.after, inventory.orElse(null), sent.nanos, sent.millis))
                            .map(Sent::after);
                });
    }

    private record Sent(RecordExpiry after, long nanos, long millis) {}

    /**
     * Goes ahead of the queued rows and snapshots. The lease counts from just before the write: other instances may start to count as soon
     * as the write lands, and the store's answer may reach this leader much later.
     */
    private Mono<Sent> send(RecordExpiry before, GroupRecord next) {
        return store.calls().first(Mono.defer(() -> {
            long nanos = context.nanoTime();
            long millis = context.millis();
            return record.replace(before, next).map(after -> new Sent(after, nanos, millis));
        }));
    }

    /** Begins the next version of the record for the leader of this term. */
    static GroupRecord.Builder continued(GroupRecord before, long term, String id) {
        return ledBy(before, term, id).setRenewals(before.getRenewals() + 1);
    }

    /** Gives the record this term, and names the only member that may write the record in this term. */
    static GroupRecord.Builder ledBy(GroupRecord before, long term, String id) {
        return before.toBuilder()
                .setTerm(term)
                .setLeader(TermLeader.newBuilder().setTerm(term).setId(id))
                .setTermCeiling(Math.max(before.getTermCeiling(), term + TERMS_AHEAD));
    }

    /**
     * Builds a renewal, apart from the claims and their bounds. The leader's address comes first.
     *
     * <p>The whole voters are fetched only here, after the record was read, so that a renewal cannot undo a tie-break.
     * If this leader breaks a tie later, only one of two writes that expect the same version can succeed.
     */
    private GroupRecord.Builder draft(GroupRecord before) {
        GroupRecord.Builder next = continued(before, term, member.id());
        Optional.ofNullable(vouched.get()).ifPresent(next::setWhole);
        return log.into(next)
                .setLeaseMillis((int) LeaseTimes.LEASE.toMillis())
                .setSecret(store.secrets().nextSecret(before.getSecret()))
                .clearAddresses()
                .addAllAddresses(member.membership().members().stream()
                        .sorted(Comparator.comparing(each -> !each.id().equals(member.id())))
                        .map(each -> each.address())
                        .toList());
    }

    /** Extends the lease after a successful write. The inventory is null if the write carried no new claims. */
    private void confirmed(RecordExpiry after, @Nullable ClaimInventory inventory, long sentNanos, long sentMillis) {
        written = after;
        lastTrySucceeded = true;
        renewedNanos = context.nanoTime();
        untilMillis = sentMillis + LeaseTimes.LEASE.toMillis();
        untilNanos = sentNanos + LeaseTimes.SERVING.toNanos();
        if (inventory != null) {
            // Entries that were applied during the write are not in the record, so the inventory's index counts.
            storedIndex = inventory.position().getIndex();
        }
        log.renewed(after.record());
        store.health().reported(report());
        renewed.run();
    }

    /** Returns the writer of claims for {@link ShutdownSave}, which can then build on the base that this leader wrote. */
    ClaimWriter claimsAfter(RecordExpiry seen) {
        forgetBlobsIfTurnedBack(seen);
        return claims;
    }

    /**
     * Stops renewing, because the term is over. A write that is under way may still land. The next leader's
     * compare-and-set then fails, and that leader reads the record again.
     */
    void end() {
        untilNanos = null;
        isIdle = false;
        work.dispose();
        record.sweeper().end();
        log.end();
        nextTry.tryEmitEmpty();
    }
}
