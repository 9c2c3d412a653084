package io.reactorraft.coordination.internal.placement;

import io.reactorraft.Codec;
import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Hands the application's leadership to a chosen instance, and hides the deployment mode from {@link JobPlacement}.
 *
 * @param canLead tests whether an instance could take over from this instance now
 * @param handTo hands the leadership to an instance, and completes once that instance leads
 * @param assist does this instance's part in the handovers of others. Every instance stays subscribed while it runs
 */
public record LeaderMoves(Predicate<String> canLead, Function<String, Mono<Void>> handTo, Mono<Void> assist) {
    /** Never moves the leadership. It is for a client of servers that has its own {@code RaftLeadership} bean. */
    public static final LeaderMoves NONE = new LeaderMoves(instance -> false, instance -> Mono.empty(), Mono.empty());

    /** The name of the clients' leadership, and of the map in which their leader names its successor. */
    public static final String OF_CLIENTS = "reactor-raft.leader";

    private static final String KEY = "heir";

    /** The time for other clients to leave the queue. A slower client may get the leadership, and then hands it on. */
    private static final Duration NOTICE = Duration.ofMillis(500);

    private static final Duration ABSENCE = Duration.ofSeconds(2);

    /** Returns the moves of a member, which transfers the Raft leadership. */
    public static LeaderMoves of(RaftNode<?, ?> node) {
        return new LeaderMoves(
                id -> canSucceed(node, id), id -> node.transferLeadership(id).then(), Mono.empty());
    }

    /** A learner can be the successor only in a self-managed group, which makes the learner a voter first. */
    private static boolean canSucceed(RaftNode<?, ?> node, String instance) {
        RaftStatus status = node.status();
        return status.leadership().leading()
                && status.peers().stream()
                        .anyMatch(peer -> peer.member().id().equals(instance)
                                && peer.active()
                                && (peer.succession() == null
                                        || peer.succession().obstacle() == null)
                                && (!peer.member().learner()
                                        || node.selfManaged().isPresent()));
    }

    /**
     * Returns the moves of a client of servers. The servers may grant a leadership to any instance that waits for it.
     * So the leader names its successor in a shared map, and all other instances leave the queue.
     *
     * @param release gives the leadership up, and campaigns again
     * @param leaveQueue stops campaigning for the given time, unless this instance leads
     */
    public static LeaderMoves ofClient(
            Coordination coordination,
            String self,
            Flux<Leadership> changes,
            Runnable release,
            Function<Duration, Mono<Void>> leaveQueue,
            Scheduler timer) {
        Mono<SharedMap<String>> shared = Mono.fromSupplier(() -> coordination.map(OF_CLIENTS, Codec.utf8()));
        Function<String, Mono<Void>> handTo = instance -> shared.flatMap(map -> map.put(KEY, instance))
                .delayElement(NOTICE, timer)
                .doOnNext(revision -> release.run())
                .thenMany(changes)
                .take(ABSENCE, timer)
                .filter(now -> instance.equals(now.leaderId()))
                .next()
                .switchIfEmpty(Mono.error(() -> new TimeoutException("the servers did not grant it within " + ABSENCE)))
                .then();
        Flux<Void> assist = shared.flatMapMany(SharedMap::watch)
                .skip(1)
                .mapNotNull(all -> all.get(KEY))
                .distinctUntilChanged()
                .filter(successor -> !successor.value().equals(self))
                .concatMap(successor -> leaveQueue.apply(ABSENCE));
        return new LeaderMoves(instance -> true, handTo, assist.then());
    }
}
