package io.reactorraft.internal.node;

import io.reactorraft.Alarm;
import io.reactorraft.RaftException;
import io.reactorraft.Role;
import io.reactorraft.internal.apply.HaltedState;
import io.reactorraft.internal.context.Lifecycle;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.members.GracefulLeave;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Stops a node in these steps, each of which gets a share of the grace period: refuse new requests, cancel leader-only
 * work, hand leadership over, wait for proposals that are under way, stop the loop and tell everyone who waits, close
 * the port, the snapshots and the log.
 *
 * <p>A member of a self-managing group also gives its vote away, and has itself removed ({@link GracefulLeave}).
 *
 * <p>The state machines may finish their work while the loop stops. After that no call to them begins, and the stop waits for the running
 * call while it closes the rest. These last steps may use the grace that earlier steps have left.
 *
 * <p>A step that hangs is left behind, with a warning and an alarm. Nothing here waits on the loop, the apply thread or the signal worker:
 * any of them may be what hangs.
 */
final class NodeStop {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStop.class);

    /** Shares of the grace before the loop stops. If leaving a self-managing group takes more, the later steps get half their time. */
    private static final int SHARES_TO_LEAVE = 3;

    /** No step goes beyond its own share after so many shares. The other two are for the last work, and for the signals of the end. */
    private static final int SHARES_TO_CLOSE = 7;

    /** The same for a member of a self-managing group, whose port, snapshots and log are closed after its stop. */
    private static final int SHARES_TO_CLOSE_MEMBER = 3;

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
        parts.streams().end(why);
        Mono<Void> leave = node.lifecycle().hasFailed() ? Mono.empty() : leave();
        return run(leave, Mono.defer(this::endParts).subscribeOn(node.threads().loop()))
                .then(
                        node.settings().policy().leavesAtStop()
                                ? Mono.fromRunnable(parts.status()::forgetPeers)
                                : Mono.empty())
                .then(Mono.fromRunnable(this::releasePeers))
                .then(Mono.fromRunnable(start::detach))
                .then(Mono.fromRunnable(parts.applier().machines()::end));
    }

    /** The transport of a host outlives this node, and would go on dialling and measuring the group's peers. */
    private void releasePeers() {
        if (node.share() != null) {
            node.services().transport().peers(node.groupId(), List.of());
        }
    }

    /** Whatever becomes of {@code leave}, everybody is told, and port and log are closed. */
    Mono<Void> run(Mono<Void> leave, Mono<Void> endParts) {
        long begun = node.nanoTime();
        // Cached: everyone who waits is told even if that takes longer than this stop can wait.
        Mono<Void> ended = endParts.cache();
        return leave.onErrorResume(this::leaveAtOnce)
                .then(within(1, ended))
                .then(Mono.defer(() -> parts.applier().haltedState().delaysEnd()
                        ? until(() -> !parts.applier().haltedState().delaysEnd(), HaltedState.STOP_PATIENCE)
                        : Mono.empty()))
                .then(Mono.defer(() -> Mono.when(endCalls(begun, ended), close(begun))));
    }

    private Mono<Void> endCalls(long begun, Mono<Void> ended) {
        Lifecycle lifecycle = node.lifecycle();
        Mono<Void> applied = parts.applier().cutOff(lifecycle.why()).cache();
        // The state machines of a self-managing group go on to the next membership.
        Mono<Void> read = node.settings().policy().leavesAtStop()
                ? Mono.empty()
                : parts.applier()
                        .machines()
                        .calls()
                        .close(lifecycle::why, node.threads().timers());
        Duration patience = patience(begun, 1, 0);
        Runnable showCall = () -> LOG.warn(
                "{} stops while this call runs: {}",
                node.settings().logPrefix(),
                parts.applier().application().whereabouts());
        return Mono.when(
                ended.timeout(patience, node.threads().timers()).onErrorComplete(), // a late loop tells those who wait
                applied.timeout(
                        patience, Mono.fromRunnable(showCall), node.threads().timers()),
                orLeaveBehind(
                        Mono.when(applied, read),
                        patience,
                        Alarm.Kind.SLOW_APPLY,
                        "has stopped while a call to a state machine, or a query, has not returned. Do not close what"
                                + " that call uses while this alarm lasts"));
    }

    private Mono<Void> close(long begun) {
        NodeServices services = node.services();
        Mono<Void> port = services.ownsTransport() ? Mono.defer(services.transport()::close) : Mono.empty();
        Mono<Void> snapshots = services.ownsSnapshots() ? Mono.defer(services.snapshots()::close) : Mono.empty();
        Mono<Void> log = services.ownsLog()
                ? Mono.defer(services.log()::close)
                : node.lifecycle().logFence().close();
        return Mono.defer(() -> orWarn(port, patience(begun, 1, 3), "its port"))
                .then(Mono.defer(() -> orWarn(snapshots, patience(begun, 1, 2), "its snapshots")))
                .then(Mono.defer(() -> orLeaveBehind(
                        log,
                        patience(begun, 2, 0),
                        Alarm.Kind.DISK_STALLED,
                        "has stopped while its log in " + node.settings().dataDir() + " is still busy. Start no other"
                                + " node on it while this alarm lasts")));
    }

    /** The step's own shares, or else all that is left but the shares of the later steps. */
    private Duration patience(long begun, int own, int later) {
        int shares = node.settings().policy().leavesAtStop() ? SHARES_TO_CLOSE_MEMBER : SHARES_TO_CLOSE;
        Duration left = share(shares - later).minusNanos(node.nanoTime() - begun);
        return left.compareTo(ownTime(own)) > 0 ? left : ownTime(own);
    }

    private Mono<Void> orWarn(Mono<Void> closing, Duration patience, String what) {
        Runnable warn = () ->
                LOG.warn("{} does not wait for {} to close", node.settings().logPrefix(), what);
        return closing.onErrorComplete()
                .timeout(patience, Mono.fromRunnable(warn), node.threads().timers());
    }

    private Mono<Void> orLeaveBehind(Mono<Void> step, Duration patience, Alarm.Kind kind, String message) {
        Mono<Void> once = step.onErrorComplete().cache();
        Runnable leave = () -> node.lifecycle().leaveBehind(kind, message, once);
        return once.timeout(patience, Mono.fromRunnable(leave), node.threads().timers());
    }

    private Mono<Void> leave() {
        Mono<Void> cancelled = Mono.defer(() -> {
            Sinks.Empty<Void> done = Sinks.empty();
            parts.leadership().endLeaderWork(done::tryEmitEmpty);
            return done.asMono();
        });
        GracefulLeave planned = parts.members().plannedStop();
        if (planned != null) {
            return leaveGroup(within(1, cancelled), planned);
        }
        Duration patience = shortest(node.config().electionTimeout(), share(1));
        return within(1, cancelled)
                .then(Mono.fromRunnable(() -> node.loop().post(parts.handover()::toAnyVoter)))
                .then(until(() -> !leadsOthers(), patience))
                .then(within(1, until(parts.proposals()::drained, share(1)).then(Mono.defer(this::checkAlone))));
    }

    /** The only voter hands nothing over, so it checks its last commands once they are applied, and waits for its disk. */
    private Mono<Void> checkAlone() {
        if (!parts.leadership().latest().leading() || leadsOthers()) {
            return Mono.empty();
        }
        AtomicLong index = new AtomicLong();
        Mono<Void> written = node.loop().ask((core, sink) -> {
            long before = core.lastIndex();
            parts.handover().appendLastEntries(core);
            index.set(core.lastIndex() > before ? core.lastIndex() : 0);
            sink.success();
        });
        return written.then(until(() -> parts.applier().view().index() >= index.get(), share(1)));
    }

    /** Proposals learn their outcome from this node's replica, so the removal comes last. */
    private Mono<Void> leaveGroup(Mono<Void> cancelled, GracefulLeave planned) {
        Mono<Void> steps = cancelled
                .then(Mono.fromRunnable(planned::leaveNow))
                .then(until(parts.proposals()::drained, share(1)))
                .then(Mono.defer(planned::stop));
        return Mono.defer(() -> {
            long inTimeUntil = node.nanoTime() + share(SHARES_TO_LEAVE).toNanos();
            return within(GracefulLeave.SHARES_OF_GRACE, steps)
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

    /**
     * Polls every 20 ms, or once per heartbeat interval if that is shorter, until the condition holds or the time is
     * over.
     */
    private Mono<Void> until(BooleanSupplier reached, Duration patience) {
        Duration beat = shortest(node.config().heartbeatInterval(), Duration.ofMillis(20));
        return Flux.interval(Duration.ZERO, beat, node.threads().timers())
                .onBackpressureDrop()
                .takeUntil(beats -> reached.getAsBoolean())
                .take(patience, node.threads().timers())
                .then();
    }

    Mono<Void> within(int shares, Mono<Void> step) {
        return Mono.defer(() -> step.timeout(ownTime(shares), node.threads().timers()))
                .onErrorComplete();
    }

    private Duration ownTime(int shares) {
        return share(shares).dividedBy(isShortOfTime ? 2 : 1);
    }

    private Duration share(int shares) {
        return node.settings().shareOfGrace(shares);
    }

    private static Duration shortest(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
