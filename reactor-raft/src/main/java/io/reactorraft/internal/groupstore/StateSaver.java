package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.LeaseReport;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Saves the leader's state periodically while the store has format 1, which lasts as long as the group has a member of release 0.7.
 * That limits how many writes are lost if all instances crash during the upgrade. {@link LeaseRenewals} owns one saver for its term, and
 * calls it after each renewal.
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
            save(now.changes());
        }
    }

    private boolean isRested(GroupRecord record) {
        Duration pause = PAUSE.plusSeconds(record.getState().getBytes() / BYTES_PER_SECOND);
        return endedNanos == null || context.since(endedNanos).compareTo(pause) >= 0;
    }

    /**
     * Starts a save. The fingerprint was taken before the capture, so a change in between causes an extra save, and is
     * never missed.
     */
    private void save(List<Object> changes) {
        long began = context.nanoTime();
        isSaving = true;
        work.update(store.states()
                .write(member.applier().capture().forMember(), member.id())
                .subscribe(
                        name -> {
                            latest = new Save(name, changes, began);
                            ended("");
                        },
                        error -> ended(StoreContext.reason(error)),
                        () -> isSaving = false)); // the member may have halted since the renewal
    }

    private void ended(String why) {
        failure = why;
        isSaving = false;
        endedNanos = context.nanoTime();
    }

    LeaseReport.Builder report() {
        return LeaseReport.newBuilder()
                .setUnsavedMillis(
                        unsavedNanos == null ? 0 : context.since(unsavedNanos).toMillis())
                .setSaveFailure(failure);
    }

    void end() {
        work.dispose();
    }
}
