package io.reactorraft.spring.boot.internal.lifecycle;

import io.reactorraft.spring.boot.internal.leader.LeaderGuards;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Gives the leaderships of this instance up at a shutdown. Each goes when its own calls have ended, and not before: the shutdown may go on
 * without a call, but Spring may still wait for its thread.
 *
 * @param limit how long the shutdown waits for running calls before other beans stop
 * @param lastLimit how long the node waits for them after Spring has destroyed their executors
 */
public record Leaving(
        LeaderGuards guards,
        LeadershipStreams streams,
        List<LeadershipEvents> events,
        Duration limit,
        Duration lastLimit) {
    private static final Logger LOG = LoggerFactory.getLogger(Leaving.class);

    /**
     * Begins at once, on the thread that closes the context. Completes when the shutdown may go on.
     *
     * @param handover gives the leadership of the group to another member; never fails
     */
    public Mono<Void> begin(Mono<Void> handover) {
        Mono<Void> group = guards.close().then(tellOfTheEnd()).then(handover).cache();
        group.subscribe(nothing -> {}, failed -> LOG.warn("Leadership is handed over when the node stops", failed));
        if (guards.isInsideACall()) { // a call that closes the application cannot end before it
            return goOnWithoutTheCalls();
        }
        return guards.callsEnded()
                .thenReturn(true)
                .timeout(limit, Mono.just(false))
                .flatMap(inTime -> inTime ? group : goOnWithoutTheCalls().doFirst(this::warnOfTheLimit));
    }

    /** For calls that were interrupted a moment ago, and for those whose threads Spring does not wait for. */
    public Mono<Void> awaitLastCalls() {
        return guards.isInsideACall()
                ? Mono.empty()
                : guards.callsEnded().timeout(lastLimit, Mono.fromRunnable(Leaving::warnOfTheStop));
    }

    private Mono<Void> goOnWithoutTheCalls() {
        return Mono.fromRunnable(guards::cancelPublishers).then(tellOfTheEnd());
    }

    private Mono<Void> tellOfTheEnd() {
        return Mono.fromRunnable(streams::end)
                .then(Mono.defer(() ->
                        Mono.when(events.stream().map(LeadershipEvents::told).toList())));
    }

    private void warnOfTheLimit() {
        LOG.warn(
                "A @LeaderOnly method still runs after {} (reactor-raft.leader-only.stop-timeout). The shutdown goes on, and cancels"
                        + " publishers. Other methods keep their leadership until they end or the node stops",
                limit);
    }

    private static void warnOfTheStop() {
        LOG.warn(
                "A @LeaderOnly method still runs, and the node stops. Another instance may run the method, too, until this"
                        + " process has ended");
    }
}
