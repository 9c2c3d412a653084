package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.BlobName;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.LeaseReport;
import io.reactorraft.proto.Member.Stage;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Has a leader save a changed state now and then. The bytes are written beside the renewals, and the next renewal publishes them.
 *
 * <p><b>Threads.</b> The control queue.
 */
final class StateSaver {

    /** Between two saves. */
    static final Duration PAUSE = Duration.ofSeconds(10);

    /** The pause is a second longer for so many bytes of the state, so that a large state loads the store no more than this. */
    private static final long BYTES_PER_SECOND = 512 * 1024;

    private final StoreAccess store;
    private final StoreContext context;
    private final LocalNode<?, ?> member;
    private final Disposable.Swap work = Disposables.swap();
    private boolean isAtWork;
    private @Nullable Save latest;
    private @Nullable Long endedNanos;
    private @Nullable Long unsavedNanos;
    private String failure = "";

    private record Save(BlobName name, List<Object> changes, long nanos) {}

    StateSaver(StoreAccess store, LocalNode<?, ?> member) {
        this.store = store;
        this.context = store.context();
        this.member = member;
    }

    /** Has the record name this state, unless it names a newer one. */
    static GroupRecord.Builder publish(GroupRecord.Builder record, BlobName state) {
        return Positions.isNewer(state.getPosition(), record.getState().getPosition())
                ? record.setState(state).setStateIsFinal(false)
                : record;
    }

    GroupRecord.Builder into(GroupRecord.Builder record) {
        return latest == null ? record : publish(record, latest.name());
    }

    /** The store was turned back, and may lack the latest save. */
    void forget() {
        latest = null;
    }

    /** This record is written. */
    void renewed(GroupRecord record, Inventory now) {
        Save saved = latest;
        boolean isPublished = saved != null
                && !Positions.isNewer(
                        saved.name().getPosition(), record.getState().getPosition());
        if (saved != null && isPublished && saved.changes().equals(now.changes())) {
            unsavedNanos = null;
            return;
        }
        if (unsavedNanos == null) {
            unsavedNanos = context.nanoTime();
        } else if (saved != null && isPublished && saved.nanos() - unsavedNanos > 0) {
            unsavedNanos = saved.nanos();
        }
        Duration pause =
                (leaves() ? Duration.ZERO : PAUSE).plusSeconds(record.getState().getBytes() / BYTES_PER_SECOND);
        if (!isAtWork && (endedNanos == null || context.since(endedNanos).compareTo(pause) >= 0)) {
            save(now.changes());
        }
    }

    /** The platform may kill a process that is slow to stop. */
    private boolean leaves() {
        return member.applier().view().roster().all().stream().allMatch(each -> each.getStage() != Stage.STAYS);
    }

    /** The state is at least as new as {@code changes}. */
    private void save(List<Object> changes) {
        long began = context.nanoTime();
        isAtWork = true;
        work.update(member.<Mono<BlobName>>inspect(this::capture)
                .flatMap(write -> write)
                .publishOn(context.control())
                .subscribe(
                        name -> {
                            latest = new Save(name, changes, began);
                            ended("");
                        },
                        error -> ended(StoreContext.reason(error))));
    }

    private Mono<BlobName> capture() {
        AppliedView view = member.applier().view();
        return store.states()
                .capture(view)
                .flatMap(bytes -> store.blobs().write(Blobs.STATE, Positions.of(view), member.id(), bytes));
    }

    private void ended(String why) {
        failure = why;
        isAtWork = false;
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
