package io.reactorraft.internal.groupstore;

import io.reactorraft.Peer;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.leadership.SuccessorObstacle;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Member.Stage;
import io.reactorraft.proto.StatePosition;
import io.reactorraft.proto.StoredLog;
import io.reactorraft.replicated.Roster;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Makes an instance's final writes to the store when the instance stops in order. {@code RecordSource} runs it.
 *
 * <p>If the instance is the leader and the other members cannot go on, it marks the group as ended, so that the next group need not wait
 * for the lease to run out. It also stores a snapshot, so that the next release need not replay this release's commands. Any member stores
 * that snapshot if another voter has halted.
 *
 * <p><b>Threads.</b> Runs on the control queue, after the member has stopped.
 */
public final class ShutdownSave {

    /** How long the final writes may take, in addition to the grace period of the stop. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * If the save takes longer than this, the end of the group is marked while the save goes on. Otherwise a slow save
     * could use up {@link #TIMEOUT}, and the end would never be marked.
     */
    static final Duration MARK_AFTER = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownSave.class);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final StoreAccess store;
    private final StoreContext context;
    private final String id;

    /** The term in which the member led when it stopped, or 0 if it did not lead. */
    private final long ledTerm;

    /** A halted leader must not mark the end: its claims may be older than those that an earlier leader has stored. */
    private final boolean isHalted;

    /** A voter that has halted may run code that cannot replay the log either. */
    private final boolean hasHaltedVoter;

    /** Whether this member's history may differ from the stored one. */
    private final boolean isQuarantined;

    private final @Nullable LeaseRenewals renewals;
    private final MemberLease lease;

    /** Notes the member's role, and then ends its lease, so that no further renewal competes with the final writes. */
    public ShutdownSave(StoreAccess store, String id, MemberLease lease, @Nullable LocalNode<?, ?> member) {
        this.store = store;
        this.context = store.context();
        this.id = id;
        this.ledTerm = lease.electedTerm();
        this.isHalted = member != null && member.applier().halt() != null;
        this.hasHaltedVoter = member != null && knowsHaltedVoter(member);
        this.isQuarantined = (member != null && member.isQuarantined()) || lease.lacksStoredEntries();
        this.renewals = lease.renewals();
        this.lease = lease;
        lease.end();
    }

    private static boolean knowsHaltedVoter(LocalNode<?, ?> member) {
        return member.status().peers().stream().anyMatch(peer -> !peer.member().learner() && hasHalted(peer));
    }

    private static boolean hasHalted(Peer peer) {
        Peer.Succession succession = peer.succession();
        return succession != null && SuccessorObstacle.HALTED.words().equals(succession.obstacle());
    }

    /**
     * Makes the final writes. The result never fails: an error is logged, and the stop goes on.
     *
     * @param remains the state that the state machines hold, or empty if they hold no usable state
     * @param lastIndex the last index of the member's log
     */
    public Mono<Void> run(Mono<AppliedView> remains, long lastIndex) {
        Mono<Void> steps = lease.noteHalt()
                .then(remains)
                .publishOn(context.control())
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
        LOG.warn(
                "{}/{} stops without a last snapshot in the store: {}. The next group replays the stored log",
                context.groupId(),
                id,
                why);
    }

    /**
     * Marks the group as ended if this instance has taken the record over, but stops before the first renewal. That
     * group has never served, so the next instance need not wait for its lease.
     */
    private Mono<Void> giveUnusedRecordBack() {
        return store.record().latest().isUnusedBy(id)
                ? change(seen -> Mono.justOrEmpty(
                        seen.isUnusedBy(id)
                                ? seen.record().toBuilder().setRenewals(1).setLeaseMillis(0)
                                : null))
                : Mono.empty();
    }

    /** Replaces the stored log with a snapshot, if that is this member's task. The last leader then marks the end of the group. */
    private Mono<Void> leave(AppliedView state, long lastIndex) {
        boolean isLast = ledTerm != 0 && !isHalted && !canOthersGoOn(state.roster());
        Mono<Void> saved = isLast || (hasHaltedVoter && !isHalted)
                ? save(state).flatMap(name -> replaceLog(name, state))
                : Mono.empty();
        Mono<Void> mark = isLast ? markEnd(state, lastIndex) : Mono.empty();
        // The early mark allows the next group to begin, which loses nothing, because the stored log has every write.
        Mono<Void> earlyMark = context.pause(MARK_AFTER).then(mark).onErrorComplete();
        return Mono.firstWithSignal(saved, earlyMark.then(Mono.<Void>never())).then(mark);
    }

    private Mono<Void> markEnd(AppliedView state, long lastIndex) {
        return change(seen -> {
            if (hasOtherHistory(seen, state)) {
                notSaved("its group continues with another history, because the store has lost a write");
                return Mono.empty();
            }
            return seen.mayBeRenewedBy(Origins.of(state.roster()), ledTerm, id)
                    ? ended(seen, state, lastIndex)
                    : Mono.empty();
        });
    }

    /** The index of such a state may be higher, and would then replace the history that the group continues. */
    private boolean hasOtherHistory(RecordExpiry seen, AppliedView state) {
        return isQuarantined || seen.namesWinnerOver(state.roster(), ledTerm, lease.hasWon(), id);
    }

    /**
     * Has the record name this snapshot without a log, if the snapshot has all stored entries. As in a takeover, the record is first
     * written unchanged, so that no row can be confirmed after the end of the log was read.
     */
    private Mono<Void> replaceLog(BlobName snapshot, AppliedView state) {
        SharedRecord shared = store.record();
        Mono<RecordExpiry> replaced = shared.read()
                .filter(seen ->
                        seen.record().getOrigin().equals(Origins.of(state.roster())) && !hasOtherHistory(seen, state))
                .flatMap(seen -> shared.replace(seen, seen.record()).single())
                .flatMap(fenced -> store.loader()
                        .end(fenced.record())
                        .mapNotNull(end -> StatePositions.isNewer(end, snapshot.getPosition()) ? null : fenced))
                .flatMap(fenced -> shared.replace(
                                fenced,
                                fenced.record().toBuilder()
                                        .setState(snapshot)
                                        .setLog(StoredLog.getDefaultInstance())
                                        .setStateIsFinal(true)
                                        .build())
                        .single());
        return withRetries(replaced).onErrorComplete(UnreadableException.class).then();
    }

    /**
     * Returns whether the group survives this stop. It does if the voters that stay are a majority, or if the record
     * allows the other of two voters to go on alone.
     */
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

    /**
     * Writes the state to a blob, and emits the blob's name. The result is empty if the store has a state that is at
     * least as new, or if the state cannot be captured.
     */
    private Mono<BlobName> save(AppliedView state) {
        StatePosition position = StatePositions.of(state);
        if (!StatePositions.isNewer(
                position, store.record().latest().record().getState().getPosition())) {
            return Mono.empty();
        }
        return withRetries(store.states()
                        .write(store.states().capture(state), id)
                        .doOnError(error -> !(error instanceof SavedStates.UnsavableException), store.health()::failed))
                .doOnError(error -> notSaved(StoreContext.reason(error)))
                .onErrorComplete();
    }

    /** Builds the record of an ended group, with the final claims and a lease of zero. */
    private Mono<GroupRecord.Builder> ended(RecordExpiry seen, AppliedView state, long lastIndex) {
        return onApplyThread(() -> ClaimInventory.of(context.machines(), state)).flatMap(inventory -> {
            GroupRecord.Builder record = inventory
                    .boundsInto(LeaseRenewals.continued(seen.record(), ledTerm, id))
                    .setLeaseMillis(0);
            ClaimWriter claims = renewals == null ? new ClaimWriter(store.blobs(), id) : renewals.claimsAfter(seen);
            // The next group may begin at once only if no process holds a lock. An entry that is not applied here may
            // have granted a lock on another member.
            boolean mayBeHeld = inventory.isHeld() || state.index() < lastIndex;
            return claims.intoLast(mayBeHeld ? record : record.setHoldMillis(0), inventory);
        });
    }

    /**
     * Reads, edits and replaces the record, and starts again if another write came first. Nothing is written if the
     * edit is empty or changes nothing.
     */
    private Mono<Void> change(Function<RecordExpiry, Mono<GroupRecord.Builder>> edit) {
        return withRetries(store.record()
                        .read()
                        .flatMap(seen -> edit.apply(seen)
                                .map(GroupRecord.Builder::build)
                                .filter(next -> !next.equals(seen.record()))
                                .flatMap(next ->
                                        store.record().replace(seen, next).single())))
                .doOnNext(after ->
                        LOG.info("{}/{} has recorded in the store that its group has ended", context.groupId(), id))
                .then();
    }

    /** Retries the step until {@link #TIMEOUT} cancels it. No retry repairs an unreadable record or an unsavable state. */
    private <T> Mono<T> withRetries(Mono<T> step) {
        return step.retryWhen(Retry.from(failures ->
                failures.concatMap(each -> each.failure() instanceof UnreadableException
                                || each.failure() instanceof SavedStates.UnsavableException
                        ? Mono.<Long>error(each.failure())
                        : context.pause(RETRY_PAUSE))));
    }

    private <T> Mono<T> onApplyThread(Supplier<T> work) {
        return Mono.fromSupplier(work).subscribeOn(context.threads().apply()).publishOn(context.control());
    }
}
