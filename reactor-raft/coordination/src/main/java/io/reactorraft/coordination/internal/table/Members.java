package io.reactorraft.coordination.internal.table;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.commit.Quota;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.proto.TableBatch;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** Fits the tables to the other members of the group: to their heaps, and to the releases that they run. Thread-safe. */
final class Members {

    private static final Logger LOG = LoggerFactory.getLogger(Members.class);

    /** Members come and go without an entry of the tables. A look costs no message. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final TableAccess access;
    private final Set<String> old = ConcurrentHashMap.newKeySet();
    private volatile long warnedOfBytes;

    Members(TableAccess access) {
        this.access = access;
    }

    /** Runs until it is cancelled. It writes nothing to a group that uses no tables. */
    Mono<Void> follow() {
        return Mono.defer(() -> access.feeds().latest().revision() == 0 ? Mono.empty() : updateQuota())
                .doOnError(error -> LOG.debug("The quota of the tables could not be updated", error))
                .onErrorComplete()
                .then(Mono.delay(INTERVAL, access.workers().signals()))
                .repeat()
                .then();
    }

    Mono<Void> updateQuota() {
        Quota quota = access.quota();
        String self = access.log().group().id();
        return peers().flatMap(peers -> {
            RowSnapshot rows = access.feeds().latest();
            warnOfSmallHeap(quota, quota.bytes(rows));
            return quota.changesFor(new RowSource.Committed(rows), self, peers).isEmpty()
                    ? Mono.empty()
                    : access.transact(attempt -> {
                        attempt.ignoreQuota();
                        quota.changesFor(attempt, self, peers).forEach((key, value) -> {
                            if (value.isEmpty()) {
                                attempt.remove(key);
                            } else {
                                attempt.put(key, value);
                            }
                        });
                        return null;
                    });
        });
    }

    private void warnOfSmallHeap(Quota quota, long quotaBytes) {
        if (quota.exceedsHeap(quotaBytes) && quotaBytes != warnedOfBytes) {
            warnedOfBytes = quotaBytes;
            LOG.warn(
                    "The quota of the tables is {} MB, which is more than half of this member's heap of {} MB. Every member holds all"
                            + " rows, so this one may run out of memory. Raise -Xmx, or set a lower quota on all members",
                    quotaBytes >> 20,
                    quota.heapBytes() >> 20);
        }
    }

    /** A member that cannot be reached runs what it ran last. */
    private Mono<Set<String>> peers() {
        return access.log().group().versionsOfPeers().map(versions -> {
            old.retainAll(versions.keySet());
            versions.forEach((id, told) -> told.ifPresent(version -> {
                if (version < Rules.SEVENTH_VERSION) {
                    old.add(id);
                } else {
                    old.remove(id);
                }
            }));
            access.quota().setBesideOldMember(!old.isEmpty());
            return versions.keySet();
        });
    }

    /**
     * Has the group take version 7 of the rules, and emits true. Emits false beside a member that does not know that version, because the
     * rollout that would replace the member may wait for this instance.
     */
    Mono<Boolean> agreeOnSeventhRules() {
        return peers().flatMap(_ -> access.log().group().read(Consistency.STALE, CoordinationState::version))
                .flatMap(own -> !old.isEmpty() || own < Rules.SEVENTH_VERSION
                        ? Mono.just(false)
                        : access.log()
                                .commit(TableBatch.newBuilder()
                                        .setRules(Rules.SEVENTH_VERSION)
                                        .build())
                                .onErrorMap(
                                        RaftException.OutcomeUnknown.class,
                                        lost -> new RaftException.NotLeader(
                                                "the group has not confirmed its rules: " + lost.getMessage(), null))
                                .thenReturn(true));
    }
}
