package io.reactorraft.internal.discovery.record;

import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.Decision;
import io.reactorraft.internal.discovery.FirstSnapshot;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.StateBetweenGroups;
import io.reactorraft.internal.discovery.TakeoverValues;
import io.reactorraft.internal.groupstore.LeaseTimes;
import io.reactorraft.internal.groupstore.RecordExpiry;
import io.reactorraft.internal.groupstore.StatePositions;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.groupstore.UnreadableException;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.Predecessor;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.StatePosition;
import io.reactorraft.proto.StoredLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Makes this instance the founder of the next group, after {@link JoinOrTakeover} has decided that the recorded group is
 * over or that there is no record. The takeover is a single compare-and-set of the record, so only one of several
 * competing instances wins.
 *
 * <p>The new group begins with the stored claims, and with the newer of the stored state and this instance's own state.
 * Both are loaded before any write, so a program that cannot use them changes nothing in the store.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
record Takeover(
        Instance instance,
        StateBetweenGroups machines,
        StoreAccess store,
        Supplier<SearchNote> own,
        Supplier<NodeContext> replays) {

    private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);

    /** Tries to take the record over. The result is empty if another write has changed the record first. */
    Mono<Decision> attempt(RecordExpiry seen, List<Answer> answers) {
        Path backup = backupToRestore(seen);
        if (backup != null) {
            return loadBackup(backup, seen)
                    .flatMap(loaded -> store.backups().store(loaded, backup, seen.record(), id()))
                    .flatMap(record -> replace(seen, record, Map.of(), answers))
                    .doOnNext(taken -> {
                        store.backups().noteRestored();
                        LOG.warn("{} has restored the backup {}", instance.logPrefix(id()), backup);
                    })
                    // Unless the record names it, this state must not win a later takeover.
                    .doOnSuccess(taken -> forgetUnless(taken != null))
                    .doOnError(error -> forgetUnless(false));
        }
        GroupRecord.Builder record = seen.record().toBuilder();
        // This instance has the state of a later group than the record names, so the store has lost writes. The stored
        // claims are out of date, and must not override the claims in that state.
        if (StatePositions.of(machines.held()).getFirstTerm()
                > record.getOrigin().getFirstTerm()) {
            store.health().turnedBack("is older than the state of this instance");
            record.clearClaims().clearClaimsBase();
        }
        return loadIfNewer(record)
                .then(Mono.defer(() -> store.claims().read(record.build())))
                .flatMap(claims -> fence(seen, record).flatMap(fenced -> replace(fenced, record, claims, answers)));
    }

    private void forgetUnless(boolean isNamed) {
        if (!isNamed) {
            machines.take(null);
        }
    }

    /**
     * Writes the record unchanged, and then looks for further rows of the log. A leader adds rows only under a version that it has written
     * itself. So either the replay has every confirmed row, or the leader has written again and the takeover fails.
     */
    private Mono<RecordExpiry> fence(RecordExpiry seen, GroupRecord.Builder record) {
        return record.getLog().getWriter().isEmpty() || record.getLeaseMillis() == 0
                ? Mono.just(seen)
                : store.record().replace(seen, seen.record()).delayUntil(fenced -> loadIfNewer(record));
    }

    /** Loads the state and the claims without writing, to find out early whether this program can use them. */
    Mono<Void> prepare(RecordExpiry seen) {
        Path backup = backupToRestore(seen);
        return backup != null
                ? loadBackup(backup, seen)
                        .doOnTerminate(() -> forgetUnless(false))
                        .then()
                : loadIfNewer(seen.record().toBuilder())
                        .then(store.claims().read(seen.record()))
                        .then();
    }

    /** Returns the backup with which the next group is to begin, or null. */
    @Nullable
    Path backupToRestore(RecordExpiry seen) {
        Path backup = instance.settings().durability().backup();
        return backup == null || store.backups().isRestored(seen.record(), backup) ? null : backup;
    }

    private Mono<AppliedView> loadBackup(Path file, RecordExpiry seen) {
        return Mono.fromRunnable(() -> machines.take(null))
                .then(store.backups().load(file, seen.record(), id()))
                .doOnNext(machines::loaded);
    }

    private String id() {
        return own.get().getRank().getId();
    }

    /**
     * Loads the stored state if it is newer than this instance's state. If an operator has deleted the state to
     * reset the group, its name is removed from the next record.
     */
    private Mono<Void> loadIfNewer(GroupRecord.Builder record) {
        return Mono.defer(() -> {
                    GroupRecord named = record.build();
                    StatePosition held = StatePositions.of(machines.held());
                    boolean isOfLaterGroup =
                            held.getFirstTerm() > named.getState().getPosition().getFirstTerm();
                    return (isOfLaterGroup
                                    ? Mono.<StatePosition>empty()
                                    : store.loader().end(named))
                            .filter(end -> StatePositions.isNewer(end, held))
                            // This instance's state may be the only good one, and the load overwrites it.
                            .delayUntil(end -> machines.held() == null
                                    ? Mono.empty()
                                    : store.loader().check(named))
                            .flatMap(end -> store.loader().load(named, this::giveStateUp, replays));
                })
                .doOnNext(machines::loaded)
                .then()
                .onErrorResume(
                        UnreadableException.class,
                        error -> store.loader()
                                .isReset()
                                .flatMap(isReset ->
                                        isReset ? Mono.fromRunnable(() -> reset(record)) : Mono.error(error)));
    }

    private static void reset(GroupRecord.Builder record) {
        record.clearState().clearStateIsFinal();
        if (record.hasLog()) {
            record.setLog(StoredLog.getDefaultInstance());
        }
    }

    /**
     * If this instance's state has writes that the stored state may lack, it is first saved to a file. During the load, the state machines
     * count as empty, because a failure would leave them half restored.
     */
    private Mono<Void> giveStateUp(GroupOrigin ofStored) {
        return machines.saveUnlessPartOf(ofStored, id())
                .publishOn(instance.control())
                .then(Mono.fromRunnable(() -> machines.take(null)));
    }

    /**
     * Returns the floor of the new group's fencing tokens. It is above the last group's ceiling, and follows the clock in
     * case the record was deleted.
     *
     * <p>The ceiling of a young group is ahead of the clock. The floor must rise with the time even then: a failover may
     * have lost an earlier takeover of this very record, whose group has given out the tokens just above the ceiling.
     * The floor rises at half the rate of the clock, so that the clock catches up.
     */
    private long firstToken(GroupRecord last) {
        long millis = instance.threads().wallClock().millis();
        long ageMillis = Math.max(0, millis - last.getOrigin().getTimeMillis());
        return Math.max(
                TimeUnit.MILLISECONDS.toMicros(millis),
                last.getTokenCeiling() + TimeUnit.MILLISECONDS.toMicros(ageMillis) / 2);
    }

    /**
     * Writes the first record of the new group. The record keeps the saved state and the claims, in case this instance
     * dies before it stores its own. The group serves only after its first renewal.
     */
    private Mono<Decision> replace(
            RecordExpiry seen,
            GroupRecord.Builder record,
            Map<String, Map<String, byte[]>> claims,
            List<Answer> answers) {
        SearchNote self = own.get();
        record.setTokenCeiling(firstToken(seen.record()));
        List<SearchNote> others =
                answers.stream().flatMap(each -> Stream.ofNullable(each.note())).toList();
        FirstSnapshot first =
                new FirstSnapshot(instance, machines.held(), self, others, new TakeoverValues(record.build(), claims));
        if (!record.hasLog()) { // converts a record of format 1
            record.setLog(StoredLog.getDefaultInstance());
        }
        record.setOrigin(first.origin())
                .setTerm(first.origin().getFirstTerm())
                .setTermCeiling(first.origin().getFirstTerm() + 1)
                .setRenewals(0)
                .setLeaseMillis((int) LeaseTimes.LEASE.toMillis())
                .clearWhole()
                .clearLeader()
                .setPredecessor(Predecessor.newBuilder()
                        .setFirstTerm(first.origin().getFirstTerm())
                        .setVersion(seen.version())
                        .setRenewals(seen.record().getRenewals())
                        .setTerm(seen.record().getTerm()))
                .setHoldMillis(0)
                .clearSecret()
                .clearAddresses()
                .addAddresses(self.getAddress());
        // Keep the addresses that have answered, so that the next founder asks them if this instance dies right away.
        others.forEach(other -> record.addAddresses(other.getAddress()));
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
