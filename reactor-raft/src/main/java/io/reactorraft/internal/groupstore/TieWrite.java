package io.reactorraft.internal.groupstore;

import io.reactorraft.core.TieBreak;
import io.reactorraft.internal.context.GroupLease.TieRefusedException;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.WholeVoters;
import io.reactorraft.spi.GroupStore;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Breaks the tie between two voters that have lost contact, by naming this voter alone in the group's record. Neither
 * voter is a majority, and both may ask to continue alone. The compare-and-set lets only one voter win, provided that it
 * succeeds within the {@link FailoverWindow}. {@link TieBreak} in the core decides whether this voter may ask, and
 * {@link MemberLease} runs the write. The write does not renew the lease.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
record TieWrite(StoreAccess store, GroupOrigin group, String id) {

    /**
     * How often the record is read and judged again at once after a lost compare-and-set. The competing write is
     * usually just a renewal.
     */
    private static final int MAX_RETRIES = 2;

    /**
     * Emits the core's request if the store has accepted the write in time. The result is empty if the core no longer
     * wants to ask, and otherwise fails with the reason. The window is short, so all other calls to the store wait.
     */
    Mono<TieBreak.Request> run(Function<GroupRecord, Mono<TieBreak.Request>> decide) {
        return withinWindow(decide).flatMap(same -> store.calls().first(attempt(decide, MAX_RETRIES)));
    }

    private Mono<TieBreak.Request> attempt(Function<GroupRecord, Mono<TieBreak.Request>> decide, int repeats) {
        return store.record()
                .readUnlessJustWritten()
                .flatMap(this::withinWindow)
                .filter(seen -> seen.names(group))
                .switchIfEmpty(refused("the record in the store no longer names this group"))
                .flatMap(seen -> store.context()
                        .within(GroupStore.PATIENCE, decide.apply(seen.record()))
                        .onErrorResume(
                                TimeoutException.class, late -> refused("its own run loop did not answer in time"))
                        .flatMap(request -> write(seen, request)
                                .switchIfEmpty(
                                        repeats == 0
                                                ? refused("another instance keeps writing the record in the store")
                                                : Mono.defer(() -> attempt(decide, repeats - 1)))));
    }

    /** The result is empty if another write has come first. */
    private Mono<TieBreak.Request> write(RecordVersion seen, TieBreak.Request request) {
        if (!seen.mayBeRenewedBy(group, request.term(), id)) {
            return refused("the record in the store names another leader");
        }
        return store.record().replace(seen, alone(seen.record(), request)).flatMap(written -> withinWindow(request));
    }

    private <T> Mono<T> withinWindow(T value) {
        FailoverWindow window = store.window();
        return window.isOpen()
                ? Mono.just(value)
                : refused("it has no confirmation from the last "
                        + window.length().toSeconds() + " s that the other voter has not continued alone. The"
                        + " record cannot rule that out, since a store may lose writes in a failover. Unless the other voter"
                        + " returns or renews the lease, a new group begins when the lease has run out");
    }

    private static <T> Mono<T> refused(String reason) {
        return Mono.error(() -> new TieRefusedException(reason));
    }

    /**
     * Builds the record that names only this voter. The record also gets the request's term. If the other voter still
     * believes that it leads, the higher term keeps it from renewing and from naming itself again.
     */
    private GroupRecord alone(GroupRecord before, TieBreak.Request request) {
        return Renewals.ledBy(before, request.term(), id)
                .setWhole(WholeVoters.newBuilder().addIds(id).setIndex(request.index()))
                .build();
    }
}
