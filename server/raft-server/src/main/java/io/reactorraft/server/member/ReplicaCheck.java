package io.reactorraft.server.member;

import io.reactorraft.Consistency;
import io.reactorraft.Role;
import io.reactorraft.coordination.internal.serving.ServedState;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.store.Divergence;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Has the replicas compare their states now and then: the leader asks by an entry of the log, every member reports what it
 * noted there, and whoever differs is named by all. A quiet state is not asked about twice.
 */
final class ReplicaCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCheck.class);

    /** Between two questions of a leader. */
    static final Duration INTERVAL = Duration.ofMinutes(1);

    /** The interval at which a member checks whether it was asked for its hash. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final Replica replica;
    private final ServedState locks;
    private @Nullable Seen askedAt;
    private long reportedIndex = -1;
    private @Nullable Divergence told;

    /** Changes when the store or the locks do. */
    private record Seen(long revision, long hashOfLocks) {}

    ReplicaCheck(Replica replica, ServedState locks) {
        this.replica = replica;
        this.locks = locks;
    }

    /** Until it is cancelled; never fails. A question or report that does not get through is made again. */
    static Mono<Void> run(Replica replica, ServedState locks, Scheduler scheduler) {
        ReplicaCheck check = new ReplicaCheck(replica, locks);
        Flux<Void> asking = Flux.interval(INTERVAL, scheduler)
                .onBackpressureDrop()
                .concatMap(tick -> check.ask().onErrorComplete(), 1);
        Flux<Void> reporting = Flux.interval(POLL_INTERVAL, scheduler)
                .onBackpressureDrop()
                .concatMap(tick -> check.report().onErrorComplete(), 1);
        return Flux.merge(asking, reporting).then().onErrorComplete(); // stopped before it began
    }

    /** Where this member leads, and the state moved since it last asked. */
    Mono<Void> ask() {
        if (replica.node().status().leadership().role() != Role.LEADER) {
            return Mono.empty();
        }
        return replica.node()
                .read(Consistency.STALE, () -> new Seen(replica.store().revision(), locks.hash()))
                .filter(seen -> !seen.equals(askedAt))
                .flatMap(
                        seen -> replica.node().propose(Commands.requestHashes()).doOnNext(applied -> askedAt = seen))
                .then();
    }

    /** Where it was asked for and not yet reported. */
    private Mono<Void> report() {
        tell();
        return replica.node()
                .read(
                        Consistency.STALE,
                        () -> replica.store().hashReport(replica.node().id()))
                .filter(report -> report.getHashReport().getIndex() != reportedIndex)
                .flatMap(report -> replica.node()
                        .propose(report)
                        .doOnNext(applied ->
                                reportedIndex = report.getHashReport().getIndex()))
                .then();
    }

    private void tell() {
        Divergence found = replica.divergence();
        if (found != null && !found.equals(told)) {
            LOG.error(
                    "The states of the replicas differ at index {}: {} is not like the others; replace it",
                    found.index(),
                    String.join(", ", found.members()));
        }
        told = found;
    }
}
