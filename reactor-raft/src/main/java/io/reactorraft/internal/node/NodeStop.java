package io.reactorraft.internal.node;

import io.reactorraft.RaftException;
import io.reactorraft.Role;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.members.PlannedStop;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * How a node ends, in this order, each step with a share of the grace: refuse new requests, cancel leader-only work, hand leadership
 * over, wait for proposals that are under way, stop the loop and tell everyone who waits, close the port, the snapshots and the log.
 *
 * <p>A member of a self-managing group also gives its vote away, and has itself removed ({@link PlannedStop}).
 *
 * <p>A step that hangs is left behind. Nothing here waits on the loop, the apply thread or the signal worker: any of them may be what
 * hangs.
 */
final class NodeStop {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStop.class);

    /** Shares of the grace before the loop stops. If leaving a self-managing group takes more, the later steps get half their time. */
    private static final int SHARES_TO_LEAVE = 3;

    private final NodeContext node;
    private final NodeComponents<?, ?> parts;
    private final NodeStart<?, ?> start;
    private volatile boolean isShortOfTime;

    /** Has the node's life cycle start it and end it. */
    static <C, R> void connect(NodeComponents<C, R> parts) {
        NodeStart<C, R> start = new NodeStart<>(parts);
        NodeStop stop = new NodeStop(parts, start);
        parts.node().lifecycle().connect(Mono.defer(start::run), Mono.defer(stop::run));
    }

    NodeStop(NodeComponents<?, ?> parts, NodeStart<?, ?> start) {
        this.node = parts.node();
        this.parts = parts;
        this.start = start;
    }

    /** Never fails. */
    Mono<Void> run() {
        RaftException.Stopped why = node.lifecycle().why();
        parts.proposals().refuse(why);
        parts.reads().refuse(why);
        Mono<Void> leave = node.lifecycle().hasFailed() ? Mono.empty() : leave();
        return run(leave, Mono.defer(this::endParts).subscribeOn(node.threads().loop()))
                .then(node.settings().isSelfManaged() ? Mono.fromRunnable(parts.status()::forgetPeers) : Mono.empty())
                .then(Mono.fromRunnable(parts.applier().machines()::end));
    }

    /** Whatever becomes of {@code leave}, everybody is told, and port and log are closed. */
    Mono<Void> run(Mono<Void> leave, Mono<Void> endParts) {
        NodeServices services = node.services();
        // Cached: everyone who waits is told even if that takes longer than this stop can wait.
        return leave.onErrorResume(this::leaveAtOnce)
                .then(within(1, endParts.cache()))
                .then(services.ownsTransport() ? within(1, Mono.defer(services.transport()::close)) : Mono.empty())
                .then(services.ownsSnapshots() ? within(1, Mono.defer(services.snapshots()::close)) : Mono.empty())
                .then(services.ownsLog() ? within(2, Mono.defer(services.log()::close)) : Mono.empty());
    }

    private Mono<Void> leave() {
        Mono<Void> cancelled = Mono.defer(() -> {
            Sinks.Empty<Void> done = Sinks.empty();
            parts.leadership().endLeaderWork(done::tryEmitEmpty);
            return done.asMono();
        });
        PlannedStop planned = parts.members().plannedStop();
        if (planned != null) {
            return leaveGroup(within(1, cancelled), planned);
        }
        Duration patience = shortest(node.config().electionTimeout(), share(1));
        return within(1, cancelled)
                .then(Mono.fromRunnable(() -> node.loop().post(parts.handover()::toAnyVoter)))
                .then(until(() -> !leadsOthers(), patience))
                .then(until(parts.proposals()::drained, share(1)));
    }

    /** Proposals learn their outcome from this node's replica, so the removal comes last. */
    private Mono<Void> leaveGroup(Mono<Void> cancelled, PlannedStop planned) {
        Mono<Void> steps = cancelled
                .then(Mono.fromRunnable(planned::leaveNow))
                .then(until(parts.proposals()::drained, share(1)))
                .then(Mono.defer(planned::stop));
        return Mono.defer(() -> {
            long inTimeUntil = node.nanoTime() + share(SHARES_TO_LEAVE).toNanos();
            return within(PlannedStop.SHARES_OF_GRACE, steps)
                    .doOnTerminate(() -> isShortOfTime = node.nanoTime() - inTimeUntil > 0);
        });
    }

    /** A member that is alone has nobody to wait for. */
    private boolean leadsOthers() {
        return parts.leadership().latest().role() == Role.LEADER
                && parts.directory().roster().confState().getVotersCount() > 1;
    }

    private Mono<Void> leaveAtOnce(Throwable failure) {
        LOG.warn(
                "{} does not wait for what is on its way: {}",
                node.settings().logPrefix(),
                failure.toString(),
                failure);
        return Mono.empty();
    }

    /** On the loop's thread: nothing happens to the core any more. Completes once the apply thread is idle. */
    private Mono<Void> endParts() {
        RaftException.Stopped why = node.lifecycle().why();
        start.dispose();
        parts.members().end();
        parts.snapshots().end(why);
        parts.proposals().refuse(why);
        parts.reads().refuse(why);
        parts.leadership().end(parts.status().term());
        parts.peers().end();
        parts.proposals().end(why);
        parts.reads().end(why);
        parts.status().end();
        return parts.applier().end(why);
    }

    /** Looks once a heartbeat whether something came true, for as long as patience lasts. */
    private Mono<Void> until(BooleanSupplier reached, Duration patience) {
        Duration beat = shortest(node.config().heartbeatInterval(), Duration.ofMillis(20));
        return Flux.interval(Duration.ZERO, beat, node.threads().timers())
                .onBackpressureDrop()
                .takeUntil(beats -> reached.getAsBoolean())
                .take(patience, node.threads().timers())
                .then();
    }

    Mono<Void> within(int shares, Mono<Void> step) {
        return Mono.defer(() -> step.timeout(
                        share(shares).dividedBy(isShortOfTime ? 2 : 1),
                        node.threads().timers()))
                .onErrorComplete();
    }

    private Duration share(int shares) {
        return node.settings().shareOfGrace(shares);
    }

    private static Duration shortest(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
