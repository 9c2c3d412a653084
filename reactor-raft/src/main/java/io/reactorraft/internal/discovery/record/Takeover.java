package io.reactorraft.internal.discovery.record;

import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.Decision;
import io.reactorraft.internal.discovery.FirstSnapshot;
import io.reactorraft.internal.discovery.Inheritance;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.KeptMachines;
import io.reactorraft.internal.groupstore.LeaseTimes;
import io.reactorraft.internal.groupstore.Positions;
import io.reactorraft.internal.groupstore.RecordVersion;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.StoredState;
import io.reactorraft.replicated.Roster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Begins the next group in one replace of the record. Everything is read and loaded before, so a program that cannot use it changes
 * nothing in the store.
 *
 * <p><b>Threads.</b> The control queue.
 */
record Takeover(Instance instance, KeptMachines machines, StoreAccess store, Supplier<SearchNote> own) {

    private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);

    /** Empty if the record has changed. */
    Mono<Decision> attempt(RecordVersion seen, List<Answer> answers) {
        GroupRecord.Builder record = seen.record().toBuilder();
        if (Positions.of(machines.held()).getFirstTerm() > record.getOrigin().getFirstTerm()) {
            store.health().turnedBack("is older than the state of this instance");
            record.clearClaims().clearClaimsBase();
        }
        return loadIfNewer(record)
                .then(Mono.defer(() -> store.claims().read(record.build())))
                .flatMap(claims -> replace(seen, record, claims, answers));
    }

    /** Loads what a takeover would need, and so finds out whether this program can use it. */
    Mono<Void> prepare(RecordVersion seen) {
        return loadIfNewer(seen.record().toBuilder())
                .then(store.claims().read(seen.record()))
                .then();
    }

    private Mono<Void> loadIfNewer(GroupRecord.Builder record) {
        if (!Positions.isNewer(record.getState().getPosition(), Positions.of(machines.held()))) {
            return Mono.empty();
        }
        return store.states()
                .read(record.getState())
                .switchIfEmpty(Mono.fromRunnable(() -> record.clearState().clearStateIsFinal())) // an operator's reset
                .flatMap(this::load);
    }

    private Mono<Void> load(StoredState saved) {
        GroupOrigin group = Origins.of(Roster.of(
                saved.getMetadata().getConfState(), saved.getMetadata().getGroup()));
        return machines.saveUnlessPartOf(group, own.get().getRank().getId())
                .publishOn(instance.control())
                .then(Mono.defer(() -> {
                    machines.take(null);
                    return store.states().load(saved);
                }))
                .doOnNext(machines::loaded)
                .then();
    }

    private Mono<Decision> replace(
            RecordVersion seen,
            GroupRecord.Builder record,
            Map<String, Map<String, byte[]>> claims,
            List<Answer> answers) {
        SearchNote self = own.get();
        long micros =
                TimeUnit.MILLISECONDS.toMicros(instance.threads().wallClock().millis());
        record.setTokenCeiling(Math.max(record.getTokenCeiling(), micros));
        List<SearchNote> others =
                answers.stream().flatMap(each -> Stream.ofNullable(each.note())).toList();
        FirstSnapshot first =
                new FirstSnapshot(instance, machines.held(), self, others, new Inheritance(record.build(), claims));
        record.setOrigin(first.origin())
                .setTerm(first.origin().getFirstTerm())
                .setTermCeiling(first.origin().getFirstTerm() + 1)
                .setRenewals(0)
                .setLeaseMillis((int) LeaseTimes.LEASE.toMillis())
                .clearWhole()
                .setHoldMillis(0)
                .clearSecret()
                .clearAddresses()
                .addAddresses(self.getAddress());
        others.forEach(
                other -> record.addAddresses(other.getAddress())); // they are asked again if this instance dies now
        return store.record().replace(seen, record.build()).map(written -> {
            if (seen.record().hasState() && !record.hasState()) {
                LOG.warn(
                        "{} begins without the saved state, whose records were deleted",
                        instance.logPrefix(self.getRank().getId()));
            }
            return new Decision.TakenOver(first);
        });
    }
}
