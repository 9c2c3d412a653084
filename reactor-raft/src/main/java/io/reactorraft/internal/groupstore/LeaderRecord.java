package io.reactorraft.internal.groupstore;

import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Mono;

/**
 * The group's record as the leader of one term reads and writes it. {@link LeaseRenewals}, {@link LogWriter} and {@link LogSnapshots}
 * share this object.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
record LeaderRecord(StoreAccess store, GroupOrigin group, long term, String id, Sweeper sweeper) {

    /** Emits the record if this leader may write it, and completes empty otherwise. */
    Mono<RecordExpiry> read() {
        return Mono.defer(() -> isOwn()
                        ? Mono.just(store.record().latest())
                        : store.record().read())
                .filter(seen -> seen.mayBeRenewedBy(group, term, id));
    }

    /** Whether this leader has written the latest known version. A write in an earlier term says nothing about the leaders in between. */
    boolean isOwn() {
        RecordExpiry latest = store.record().latest();
        return store.record().isJustWritten()
                && latest.record().getTerm() == term
                && latest.mayBeRenewedBy(group, term, id);
    }

    /** Completes empty if the record has changed. */
    Mono<RecordExpiry> replace(RecordExpiry before, GroupRecord next) {
        return store.record().replace(before, next).doOnNext(after -> sweeper.replaced(before.record(), next));
    }

    /** Reads, changes and writes the record in one turn, without renewing the lease. Fails if another write has come first. */
    Mono<RecordExpiry> edit(UnaryOperator<GroupRecord.Builder> change) {
        return store.calls()
                .inTurn(read().flatMap(seen -> replace(
                        seen,
                        change.apply(LeaseRenewals.ledBy(seen.record(), term, id))
                                .build())))
                .switchIfEmpty(overtaken());
    }

    static <T> Mono<T> overtaken() {
        return Mono.error(() -> new IllegalStateException("another instance has written to the store"));
    }

    /** Whether the record names a log of this group. At first it names that of the group before, or none. */
    boolean namesOwnLog(GroupRecord record) {
        return !record.getLog().getWriter().isEmpty()
                && record.getState().getPosition().getFirstTerm() == group.getFirstTerm();
    }
}
