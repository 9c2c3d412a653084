package io.reactorraft.internal.groupstore;

import io.reactorraft.core.TieBreak;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.WholeVoters;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * The write by which one of two voters has itself named alone in the group's record. It renews no lease.
 *
 * <p><b>Threads.</b> The control queue.
 */
record TieWrite(StoreAccess store, GroupOrigin group, String id) {

    /** A write that has lost to another write is decided anew at once, so many times. Mostly it has lost to a renewal. */
    private static final int REPEATS = 2;

    /** See {@code GroupLease.breakTie}. */
    Mono<TieBreak.Request> run(Function<GroupRecord, Mono<TieBreak.Request>> decide) {
        return attempt(decide, REPEATS).onErrorComplete(); // The record has reported the failure.
    }

    private Mono<TieBreak.Request> attempt(Function<GroupRecord, Mono<TieBreak.Request>> decide, int repeats) {
        return store.record()
                .read()
                .filter(seen -> seen.names(group))
                .flatMap(seen -> decide.apply(seen.record())
                        .publishOn(store.context().control())
                        .flatMap(request -> store.record()
                                .replace(seen, alone(seen.record(), request))
                                .map(written -> request)
                                .switchIfEmpty(
                                        Mono.defer(() -> repeats == 0 ? Mono.empty() : attempt(decide, repeats - 1)))));
    }

    /** The term keeps the other voter from renewing, and from vouching for itself, if it still takes itself for the leader. */
    private GroupRecord alone(GroupRecord before, TieBreak.Request request) {
        return before.toBuilder()
                .setTerm(request.term())
                .setTermCeiling(Math.max(before.getTermCeiling(), request.term() + Renewals.TERMS_AHEAD))
                .setWhole(WholeVoters.newBuilder().addIds(id).setIndex(request.index()))
                .build();
    }
}
