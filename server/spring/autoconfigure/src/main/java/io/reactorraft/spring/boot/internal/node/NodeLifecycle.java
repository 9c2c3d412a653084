package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipLifecycle;
import io.reactorraft.spring.boot.internal.lifecycle.Leaving;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Gives leadership up before everything else stops: {@link io.reactorraft.spring.LeaderOnly} methods end, streams of leadership complete,
 * listeners hear of it, and another member takes over. With discovery, the instance also gives its vote away. The node itself goes on, and keeps its locks, until {@code NodeShutdown} stops it, behind the
 * web server, so requests under way get their answers.
 *
 * <p>Where {@link NodeReadiness} does not wait until the node has started, this does.
 */
public final class NodeLifecycle extends LeadershipLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLifecycle.class);

    private final RaftNode<?, ?> node;
    private final NodeRunner runner;
    private final Shutdown shutdown;
    private final Leaving leaving;
    private final FirstDecisions decisions;
    private final boolean waits;

    /** {@code waits}: whether the start of the context waits until the node has started. */
    public NodeLifecycle(
            RaftNode<?, ?> node,
            NodeRunner runner,
            Shutdown shutdown,
            Leaving leaving,
            FirstDecisions decisions,
            boolean waits) {
        this.node = node;
        this.runner = runner;
        this.shutdown = shutdown;
        this.leaving = leaving;
        this.decisions = decisions;
        this.waits = waits;
    }

    /** On the main thread, which may wait. An application whose node cannot start does not start. */
    @Override
    protected void onStart() {
        runner.requireNotStopped();
        if (waits) {
            runner.awaitOpened();
            runner.firstGroup().applicationIsReady();
        }
        leaving.guards().stand();
        decisions.await();
    }

    @Override
    protected Mono<Void> giveUpLeadership() {
        shutdown.begin();
        return leaving.begin(node.selfManaged().isPresent() ? giveTheVoteAway() : handOver())
                .onErrorComplete(); // is logged there
    }

    /**
     * Begins at once, since all instances of a rollout may stop together. Only a leader keeps its vote until the result is subscribed,
     * which is when its calls have ended and its listeners know.
     */
    private Mono<Void> giveTheVoteAway() {
        Sinks.Empty<Void> callsEnded = Sinks.empty();
        node.beforeHandover(over -> callsEnded.asMono());
        shutdown.beforeNodeStops(() -> leaving.awaitLastCalls().doFinally(signal -> callsEnded.tryEmitEmpty()));
        Mono<Void> given = node.prepareToStop().cache();
        given.subscribe(nothing -> {}, failed -> LOG.warn("The vote is given away when the node stops", failed));
        return given.doFirst(callsEnded::tryEmitEmpty).timeout(shutdown.grace(), Mono.empty());
    }

    /** With fixed members the vote stays, and only leadership moves. It must not come back for this instance's priority. */
    private Mono<Void> handOver() {
        node.prepareToStop().subscribe();
        shutdown.beforeNodeStops(leaving::awaitLastCalls);
        Mono<Void> handover = Handover.ifLeading(node)
                .doOnError(error -> LOG.info("Leadership is handed over when the node stops: {}", error.getMessage()))
                .onErrorComplete()
                .then();
        Mono<Void> repeats = Handover.repeatWhile(
                        () -> node.status().leadership().leading(), handover)
                .takeUntilOther(node.closed().onErrorComplete());
        return handover.doOnSuccess(first -> repeats.subscribe(
                nothing -> {}, failed -> LOG.warn("Leadership is handed over when the node stops", failed)));
    }
}
