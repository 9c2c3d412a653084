package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Member.Stage;
import io.reactorraft.proto.StatePosition;
import io.reactorraft.replicated.Roster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * What an instance leaves in the store when it stops. It saves its state unless a leader goes on with that state. The last leader also
 * marks the record, so that the next group need not wait for the lease.
 *
 * <p><b>Threads.</b> The control queue, after the member has stopped.
 */
public final class LastWrite {

    /** Beyond the grace of the stop. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A save that takes longer may use up the patience. So the end of the group is then marked beside the save. */
    static final Duration MARK_AFTER = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(LastWrite.class);
    private static final Duration RETRY = Duration.ofMillis(100);

    private final StoreAccess store;
    private final StoreContext context;
    private final String id;
    private final long ledTerm;
    private final boolean hasLeader;
    private final @Nullable Renewals renewals;

    /** Ends the member's lease. */
    public LastWrite(StoreAccess store, String id, MemberLease lease) {
        this.store = store;
        this.context = store.context();
        this.id = id;
        this.ledTerm = lease.electedTerm();
        this.hasLeader = ledTerm == 0 && store.health().isRenewed();
        this.renewals = lease.renewals();
        lease.end();
    }

    /**
     * Never fails.
     *
     * @param remains what the state machines hold; empty: nothing of use
     * @param lastIndex of the member's log
     */
    public Mono<Void> run(Mono<AppliedView> remains, long lastIndex) {
        Mono<Void> steps = remains.publishOn(context.control())
                .filter(state -> !hasLeader || state.roster().voters().contains(id))
                .flatMap(state -> leave(state, lastIndex))
                .then(Mono.defer(this::giveUnusedRecordBack));
        return context.within(TIMEOUT, steps)
                .doOnError(error -> notSaved(
                        store.health().failure().isEmpty()
                                ? StoreContext.reason(error)
                                : store.health().failure()))
                .onErrorComplete();
    }

    private void notSaved(String why) {
        LOG.error(
                "{}/{} stops, and cannot save its state in the store: {}. Unless another instance has the state, the next group begins"
                        + " with the one that was saved before",
                context.groupId(),
                id,
                why);
    }

    private Mono<Void> giveUnusedRecordBack() {
        return store.record().latest().isUnusedBy(id)
                ? change(seen -> Mono.justOrEmpty(
                        seen.isUnusedBy(id)
                                ? seen.record().toBuilder().setRenewals(1).setLeaseMillis(0)
                                : null))
                : Mono.empty();
    }

    private Mono<Void> leave(AppliedView state, long lastIndex) {
        GroupOrigin group = Origins.of(state.roster());
        boolean isLast = ledTerm != 0 && !canOthersGoOn(state.roster());
        Function<Optional<BlobName>, Mono<Void>> write = saved -> change(seen -> {
            GroupRecord.Builder record = seen.record().toBuilder();
            saved.ifPresent(name -> StateSaver.publish(record, name));
            if (isLast && seen.mayBeRenewedBy(group, ledTerm)) {
                return ended(seen, record.build(), state, lastIndex);
            }
            return Mono.just(
                    isLast && seen.wasEndedBy(group, ledTerm)
                            ? record.setStateIsFinal(isFinal(record.getState(), state, lastIndex))
                            : record);
        });
        // The next group begins at this mark. It yields to this instance, whose port answers until the save is over.
        Mono<Void> earlyMark = context.pause(MARK_AFTER)
                .filter(due -> isLast)
                .flatMap(due -> write.apply(Optional.empty()))
                .onErrorComplete();
        return Mono.firstWithSignal(save(state).singleOptional(), earlyMark.then(Mono.<Optional<BlobName>>never()))
                .filter(saved -> saved.isPresent() || isLast)
                .flatMap(write);
    }

    private static boolean isFinal(BlobName saved, AppliedView state, long lastIndex) {
        return state.index() >= lastIndex && saved.getPosition().equals(Positions.of(state));
    }

    private boolean canOthersGoOn(Roster roster) {
        List<String> staying = roster.all().stream()
                .filter(each -> !each.getLearner()
                        && each.getStage() == Stage.STAYS
                        && !each.getId().equals(id))
                .map(Member::getId)
                .toList();
        boolean breaksTheTie = roster.voters().size() == 2
                && staying.stream()
                        .anyMatch(store.record().latest().record().getWhole().getIdsList()::contains);
        return staying.size() > roster.voters().size() / 2 || breaksTheTie;
    }

    /** Empty if the store has a state that is as new, or if this state cannot be captured. */
    private Mono<BlobName> save(AppliedView state) {
        StatePosition position = Positions.of(state);
        if (!Positions.isNewer(
                position, store.record().latest().record().getState().getPosition())) {
            return Mono.empty();
        }
        return onApplyThread(() -> store.states().capture(state))
                .flatMap(bytes -> bytes)
                .doOnError(error -> notSaved(StoreContext.reason(error)))
                .onErrorComplete()
                .flatMap(bytes -> persistently(
                        store.blobs().write(Blobs.STATE, position, id, bytes).doOnError(store.health()::failed)));
    }

    private Mono<GroupRecord.Builder> ended(RecordVersion seen, GroupRecord before, AppliedView state, long lastIndex) {
        return onApplyThread(() -> Inventory.of(context.machines(), state)).flatMap(inventory -> {
            GroupRecord.Builder record = inventory
                    .boundsInto(Renewals.continued(before, ledTerm))
                    .setLeaseMillis(0)
                    .setStateIsFinal(isFinal(before.getState(), state, lastIndex));
            ClaimWriter claims = renewals == null ? new ClaimWriter(store.blobs(), id) : renewals.claimsAfter(seen);
            // An entry that is not applied here may have granted a lock on another member.
            boolean mayBeHeld = inventory.isHeld() || state.index() < lastIndex;
            return claims.intoLast(mayBeHeld ? record : record.setHoldMillis(0), inventory);
        });
    }

    /** Reads and replaces the record until the edit is in, or is empty. */
    private Mono<Void> change(Function<RecordVersion, Mono<GroupRecord.Builder>> edit) {
        return persistently(store.record()
                        .read()
                        .flatMap(seen -> edit.apply(seen)
                                .map(GroupRecord.Builder::build)
                                .filter(next -> !next.equals(seen.record()))
                                .flatMap(next ->
                                        store.record().replace(seen, next).single())))
                .doOnNext(after -> LOG.info(
                        "{}/{} has {}",
                        context.groupId(),
                        id,
                        after.record().getLeaseMillis() == 0
                                ? "recorded in the store that its group has ended"
                                : "saved its state in the store"))
                .then();
    }

    private <T> Mono<T> persistently(Mono<T> step) {
        return step.retryWhen(
                Retry.from(failures -> failures.concatMap(each -> each.failure() instanceof UnreadableException
                        ? Mono.<Long>error(each.failure())
                        : context.pause(RETRY))));
    }

    private <T> Mono<T> onApplyThread(Supplier<T> work) {
        return Mono.fromSupplier(work).subscribeOn(context.threads().apply()).publishOn(context.control());
    }
}
