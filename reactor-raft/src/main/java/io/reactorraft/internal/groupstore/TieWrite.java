package io.reactorraft.internal.groupstore;

import io.reactorraft.core.TieBreak;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.WholeVoters;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Breaks the tie between two voters that have lost contact, by naming this voter alone in the group's record. Neither
 * voter is a majority, and both may ask to go on alone. The compare-and-set lets only one voter win. {@link TieBreak}
 * in the core decides whether this voter may ask, and {@link MemberLease} runs the write. The write does not renew the
 * lease.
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
     * Emits the core's request if the store has accepted the write, and is empty otherwise. Errors are dropped, because
     * {@link SharedRecord} has already reported a failed call.
     */
    Mono<TieBreak.Request> run(Function<GroupRecord, Mono<TieBreak.Request>> decide) {
        return attempt(decide, MAX_RETRIES).onErrorComplete();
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

    /**
     * Builds the record that names only this voter. The record also gets the request's term. If the other voter still
     * believes that it leads, the higher term keeps it from renewing and from naming itself again.
     */
    private GroupRecord alone(GroupRecord before, TieBreak.Request request) {
        return before.toBuilder()
                .setTerm(request.term())
                .setTermCeiling(Math.max(before.getTermCeiling(), request.term() + Renewals.TERMS_AHEAD))
                .setWhole(WholeVoters.newBuilder().addIds(id).setIndex(request.index()))
                .build();
    }
}
