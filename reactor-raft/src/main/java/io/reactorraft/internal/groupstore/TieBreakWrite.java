package io.reactorraft.internal.groupstore;

import io.reactorraft.core.TieBreak;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.GroupLease.TieRefusedException;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.WholeVoters;
import io.reactorraft.spi.GroupStore;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Mono;

/**
 * Breaks the tie between two voters that have lost contact, by naming this voter alone in the group's record. Neither
 * voter is a majority, and both may ask to continue alone. The compare-and-set lets only one voter win, provided that it
 * succeeds within the {@link FailoverWindow}. {@link TieBreak} in the core decides whether this voter may ask, and
 * {@link MemberLease} runs the write. The write does not renew the lease.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
record TieBreakWrite(StoreAccess store, GroupOrigin group, String id, GroupLease.Voter voter) {

    /**
     * How often an attempt is repeated at once. Its compare-and-set may have lost to a renewal, or a leader may have
     * stepped down while it waited for the answer.
     */
    private static final int MAX_RETRIES = 2;

    /**
     * Completes if this voter continues alone, or no longer wants to. Otherwise the result fails with the reason. The
     * window is short, so all other calls to the store wait.
     */
    Mono<Void> run() {
        return withinWindow(MAX_RETRIES).flatMap(repeats -> store.calls().first(attempt(repeats)));
    }

    private Mono<Void> attempt(int repeats) {
        return store.record()
                .readUnlessJustWritten()
                .flatMap(this::withinWindow)
                .filter(seen -> seen.names(group))
                .switchIfEmpty(refused("the record in the store no longer names this group"))
                .flatMap(seen -> onLoop(voter.decide(seen.record())).flatMap(request -> write(seen, request)))
                .filter(isAlone -> !isAlone)
                .flatMap(notYet -> repeats == 0
                        ? refused("the record in the store or its own term has changed during each attempt")
                        : attempt(repeats - 1));
    }

    /** Emits whether this voter continues alone. */
    private Mono<Boolean> write(RecordExpiry seen, TieBreak.Request request) {
        if (!seen.mayBeRenewedBy(group, request.term(), id)) {
            return refused("the record in the store names another leader");
        }
        return store.record()
                .replace(seen, alone(seen.record(), request))
                .flatMap(written -> withinWindow(request))
                .flatMap(granted -> onLoop(voter.accept(granted)))
                .defaultIfEmpty(false);
    }

    private <T> Mono<T> onLoop(Mono<T> question) {
        return store.context()
                .within(GroupStore.PATIENCE, question)
                .onErrorResume(TimeoutException.class, late -> refused("its own run loop did not answer in time"));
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
        return LeaseRenewals.ledBy(before, request.term(), id)
                .setWhole(WholeVoters.newBuilder().addIds(id).setIndex(request.index()))
                .build();
    }
}
