package io.reactorraft.internal.groupstore;

import io.reactorraft.RaftException;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.LeaseReport;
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
 * The leader of one term renews the group's lease: once a second, and at once if somebody waits for a claim. One write is under way at a
 * time, and serves all who wait.
 *
 * <p><b>Threads.</b> The control queue; {@link #holds} on any thread.
 */
final class Renewals {

    /** More elections than a group holds between two renewals. */
    static final long TERMS_AHEAD = 1_000;

    private static final Duration RETRY = Duration.ofMillis(250);

    /** A state machine that is busy for longer must not cost the lease. It confirms no claim meanwhile. */
    private static final Duration INVENTORY_TIMEOUT = Duration.ofSeconds(1);

    private final StoreAccess store;
    private final StoreContext context;
    private final LocalNode<?, ?> member;
    private final long term;
    private final Supplier<@Nullable WholeVoters> vouched;
    private final Runnable renewed;
    private final ClaimWriter claims;
    private final StateSaver saver;
    private final Disposable.Swap work = Disposables.swap();
    private final Disposable.Swap sweep = Disposables.swap();
    private Sinks.Empty<Void> nextTry = Sinks.empty();
    private RecordVersion written = RecordVersion.NONE;
    private boolean isCurrent;
    private boolean rests;
    private boolean isAwaited;
    private long storedIndex;
    private long renewedNanos;
    private volatile @Nullable Long untilNanos;
    private volatile long untilMillis; // the monotonic clock stands still while a machine sleeps

    Renewals(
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
        this.saver = new StateSaver(store, member);
        this.renewedNanos = context.nanoTime();
    }

    long term() {
        return term;
    }

    boolean holds() {
        return nanosLeft() > 0;
    }

    private long nanosLeft() {
        Long until = untilNanos;
        return until == null || context.millis() > untilMillis ? 0 : Math.max(0, until - context.nanoTime());
    }

    /** Since the latest renewal, or the election. */
    Duration unrenewedFor() {
        return context.since(renewedNanos);
    }

    /** Whether this leader has just been elected, and has nothing to report yet. */
    boolean isNew() {
        return untilNanos == null && unrenewedFor().compareTo(LeaseTimes.OVERDUE) < 0;
    }

    LeaseReport report() {
        return saver.report(store.record().latest().record().getState())
                .setLeaseMillis((int) TimeUnit.NANOSECONDS.toMillis(nanosLeft()))
                .setFailure(store.health().failure())
                .setStoredIndex(storedIndex)
                .build();
    }

    /** Completes once the claims up to this index are stored, or the next try has ended. */
    Mono<Void> tryToStore(long index) {
        if (index <= storedIndex) {
            return Mono.empty();
        }
        Mono<Void> tried = nextTry.asMono();
        renewSoon();
        return tried;
    }

    /** Renews now, or right after the write that is under way. */
    void renewSoon() {
        isAwaited = true;
        if (rests) {
            renew();
        }
    }

    void renew() {
        Sinks.Empty<Void> thisTry = nextTry;
        nextTry = Sinks.empty();
        // This leader may have broken a tie since its last renewal.
        boolean isKnown = isCurrent && store.record().latest().version() <= written.version();
        Mono<RecordVersion> known =
                isKnown ? Mono.just(written) : store.record().read().doOnNext(this::noticeLoss);
        isCurrent = false;
        isAwaited = false;
        rests = false;
        GroupOrigin group = Origins.of(member.applier().view().roster());
        work.update(known.filter(seen -> seen.mayBeRenewedBy(group, term))
                .flatMap(this::write)
                .doOnError(store.health()::failed)
                .onErrorComplete()
                .then(Mono.defer(() -> {
                    thisTry.tryEmitEmpty();
                    rests = isCurrent && !isAwaited;
                    return context.pause(!isCurrent ? RETRY : rests ? untilNextRenewal() : Duration.ZERO);
                }))
                .doOnCancel(thisTry::tryEmitEmpty)
                .subscribe(due -> renew()));
    }

    private Duration untilNextRenewal() {
        Duration left = LeaseTimes.RENEWAL.minus(LeaseTimes.SERVING.minusNanos(nanosLeft()));
        return left.isNegative() ? Duration.ZERO : left;
    }

    private void noticeLoss(RecordVersion seen) {
        if (seen.version() < written.version()
                || seen.record().getRenewals() < written.record().getRenewals()) {
            claims.forgetBase();
            saver.forget();
        }
    }

    private Mono<RecordVersion> write(RecordVersion before) {
        long sent = context.nanoTime();
        long sentMillis = context.millis();
        Mono<Inventory> taken = member.inspect(
                () -> Inventory.of(context.machines(), member.applier().view()));
        return context.within(INVENTORY_TIMEOUT, taken)
                .onErrorComplete(error -> error instanceof TimeoutException || error instanceof RaftException)
                .singleOptional()
                .flatMap(inventory -> {
                    GroupRecord.Builder next = draft(before.record());
                    return inventory
                            .map(now -> claims.into(now.boundsInto(next), now))
                            .orElseGet(() -> Mono.just(next))
                            .flatMap(whole -> store.record().replace(before, whole.build()))
                            .doOnNext(after -> confirmed(after, inventory.orElse(null), sent, sentMillis));
                });
    }

    /** The record as the leader of this term continues it. */
    static GroupRecord.Builder continued(GroupRecord before, long term) {
        return before.toBuilder()
                .setTerm(term)
                .setRenewals(before.getRenewals() + 1)
                .setTermCeiling(Math.max(before.getTermCeiling(), term + TERMS_AHEAD))
                .setStateIsFinal(false);
    }

    /** It asks whom to vouch for only now, after the read. If this leader breaks a tie later, only one of the two writes can succeed. */
    private GroupRecord.Builder draft(GroupRecord before) {
        GroupRecord.Builder next = continued(before, term);
        Optional.ofNullable(vouched.get()).ifPresent(next::setWhole);
        return saver.into(next)
                .setLeaseMillis((int) LeaseTimes.LEASE.toMillis())
                .setSecret(store.secrets().after(before.getSecret()))
                .clearAddresses()
                .addAllAddresses(member.membership().members().stream()
                        .sorted(Comparator.comparing(each -> !each.id().equals(member.id())))
                        .map(each -> each.address())
                        .toList());
    }

    private void confirmed(RecordVersion after, @Nullable Inventory inventory, long sentNanos, long sentMillis) {
        GroupRecord record = after.record();
        boolean namesOtherBlobs = !record.getState().equals(written.record().getState())
                || !record.getClaimsBase()
                        .getWriter()
                        .equals(written.record().getClaimsBase().getWriter());
        written = after;
        isCurrent = true;
        renewedNanos = context.nanoTime();
        untilMillis = sentMillis + LeaseTimes.LEASE.toMillis();
        untilNanos = sentNanos + LeaseTimes.SERVING.toNanos();
        if (inventory != null) {
            storedIndex = inventory.position().getIndex();
            saver.renewed(record, inventory);
        }
        if (namesOtherBlobs) {
            sweep.replace(store.blobs().sweep(record).subscribe());
        }
        store.health().reported(report());
        renewed.run();
    }

    /** After the end, the last write goes on from the claims that this leader has stored. */
    ClaimWriter claimsAfter(RecordVersion seen) {
        noticeLoss(seen);
        return claims;
    }

    /** The term is over. A write that is under way may still land, and the next leader reads again if it does. */
    void end() {
        untilNanos = null;
        rests = false;
        work.dispose();
        sweep.dispose();
        saver.end();
        nextTry.tryEmitEmpty();
    }
}
