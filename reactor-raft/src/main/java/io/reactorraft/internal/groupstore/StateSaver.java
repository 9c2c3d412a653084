package io.reactorraft.internal.groupstore;

import io.reactorraft.Peer;
import io.reactorraft.internal.apply.HaltedState;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.LeaseReport;
import io.reactorraft.proto.Member.Stage;
import io.reactorraft.proto.StatePosition;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Saves the leader's state to the store periodically, if the state has changed. That limits how many writes are lost
 * when all instances crash. {@link LeaseRenewals} owns one saver for its term, and calls it after each renewal.
 *
 * <p>A large state takes many calls, for which the lease cannot wait. So the blob is written in the background, and the
 * next renewal <i>publishes</i> the blob by naming it in the group's record.
 *
 * <p><b>Threads.</b> Runs on the control queue. The state is captured on the apply thread.
 */
final class StateSaver {

    /** The pause between two saves of a small state. */
    static final Duration PAUSE = Duration.ofSeconds(10);

    /**
     * The pause grows by one second for each this many bytes of the state, which limits the average load on the store.
     */
    private static final long BYTES_PER_SECOND = 512 * 1024;

    private final StoreAccess store;
    private final StoreContext context;
    private final LocalNode<?, ?> member;
    private final Disposable.Swap work = Disposables.swap();
    private boolean isSaving;

    /** The last successful save of this term, which may not be published yet. */
    private @Nullable Save latest;

    /** When the last attempt to save ended, or null before the first attempt has ended. */
    private @Nullable Long endedNanos;

    /** Since when the state has had changes that are not published, or null if it has none. */
    private @Nullable Long unsavedNanos;

    /** Why the last attempt failed, or empty if it succeeded. */
    private String failure = "";

    /** The position of the state that this saver last tried to save while the member was halted, or null. */
    private @Nullable StatePosition triedWhileHalted;

    /** A written blob, the fingerprint of its state from the {@link ClaimInventory}, and the time when the save began. */
    private record Save(BlobName name, List<Object> changes, long nanos) {}

    StateSaver(StoreAccess store, LocalNode<?, ?> member) {
        this.store = store;
        this.context = store.context();
        this.member = member;
    }

    /**
     * Makes the record name this state, if the state is newer than the recorded state. A save that finishes late must
     * not replace a newer save.
     */
    static GroupRecord.Builder publish(GroupRecord.Builder record, BlobName state) {
        return StatePositions.isNewer(state.getPosition(), record.getState().getPosition())
                ? record.setState(state).setStateIsFinal(false)
                : record;
    }

    /** Publishes the last successful save in a renewal that is being built. */
    GroupRecord.Builder into(GroupRecord.Builder record) {
        return latest == null ? record : publish(record, latest.name());
    }

    /** Forgets the last save, so that the state is saved again. A store that was turned back may lack the blob. */
    void forget() {
        latest = null;
    }

    /**
     * Starts a save if the state has changed and the pause is over. The record is the renewal that has just succeeded.
     */
    void renewed(GroupRecord record, ClaimInventory now) {
        Save saved = latest;
        boolean isPublished = saved != null
                && !StatePositions.isNewer(
                        saved.name().getPosition(), record.getState().getPosition());
        if (saved != null && isPublished && saved.changes().equals(now.changes())) {
            unsavedNanos = null;
            return;
        }
        if (unsavedNanos == null) {
            unsavedNanos = context.nanoTime();
        } else if (saved != null && isPublished && saved.nanos() - unsavedNanos > 0) {
            // The published save covers every change from before that save began.
            unsavedNanos = saved.nanos();
        }
        if (!isSaving && isRested(record)) {
            save(now.changes(), member.inspect(() -> capture(member.applier().view())));
        }
    }

    /**
     * Follows a renewal for which the state machines gave no inventory. If they have halted, their state from before the
     * halt is saved once, and without a pause: an operator or a platform is likely to end the process soon.
     */
    void renewedWithoutInventory(GroupRecord record) {
        HaltedState halted = member.applier().haltedState();
        if (!halted.isRebuilt()) {
            return;
        }
        StatePosition position = StatePositions.of(member.applier().view());
        if (!StatePositions.isNewer(position, record.getState().getPosition())) {
            unsavedNanos = null;
            failure = "";
            return;
        }
        unsavedNanos = unsavedNanos == null ? context.nanoTime() : unsavedNanos;
        boolean isWritten = latest != null && latest.name().getPosition().equals(position);
        if (!isSaving && !isWritten && (!position.equals(triedWhileHalted) || isRested(record))) {
            triedWhileHalted = position;
            save(List.of(), halted.inspect(this::capture));
        }
    }

    private boolean isRested(GroupRecord record) {
        Duration pause = (areAllMembersLeaving() || haveAllOtherVotersHalted() ? Duration.ZERO : PAUSE)
                .plusSeconds(record.getState().getBytes() / BYTES_PER_SECOND);
        return endedNanos == null || context.since(endedNanos).compareTo(pause) >= 0;
    }

    /**
     * Returns whether the whole group is stopping. The leader then saves without the fixed pause, because the platform
     * may kill a slow process before its last write.
     */
    private boolean areAllMembersLeaving() {
        return member.applier().view().roster().all().stream().allMatch(each -> each.getStage() != Stage.STAYS);
    }

    /** Returns whether only this leader's memory has the latest writes, so that its crash would lose all that is not saved. */
    private boolean haveAllOtherVotersHalted() {
        List<Peer> others = member.status().peers().stream()
                .filter(peer -> !peer.member().learner() && !peer.member().id().equals(member.id()))
                .toList();
        return !others.isEmpty() && others.stream().allMatch(ShutdownSave::hasHalted);
    }

    /**
     * Starts a save. The fingerprint was taken before the capture, so a change in between causes an extra save, and is
     * never missed.
     */
    private void save(List<Object> changes, Mono<Mono<BlobName>> captured) {
        long began = context.nanoTime();
        isSaving = true;
        work.update(captured.flatMap(write -> write)
                .publishOn(context.control())
                .subscribe(
                        name -> {
                            latest = new Save(name, changes, began);
                            ended("");
                        },
                        error -> ended(StoreContext.reason(error)),
                        () -> isSaving = false)); // a skip may have come before the capture of a halted state
    }

    private Mono<BlobName> capture(AppliedView view) {
        return store.states()
                .capture(view)
                .flatMap(bytes -> store.blobs().write(Blobs.STATE, StatePositions.of(view), member.id(), bytes));
    }

    private void ended(String why) {
        failure = why;
        isSaving = false;
        endedNanos = context.nanoTime();
    }

    LeaseReport.Builder report(BlobName published) {
        return LeaseReport.newBuilder()
                .setSavedTimeMillis(published.getTimeMillis())
                .setSavedBytes(published.getBytes())
                .setUnsavedMillis(
                        unsavedNanos == null ? 0 : context.since(unsavedNanos).toMillis())
                .setSaveFailure(failure);
    }

    void end() {
        work.dispose();
    }
}
