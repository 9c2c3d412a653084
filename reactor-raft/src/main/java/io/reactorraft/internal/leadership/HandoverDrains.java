package io.reactorraft.internal.leadership;

import io.reactorraft.internal.context.NodeContext;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The application's ways to let its running leader work end before a planned handover ({@code RaftNode.beforeHandover}), and
 * to put off a handover for a priority ({@code RaftNode.aroundPriorityHandover}).
 *
 * <p><b>Threads.</b> Any. The application is called on the signal thread.
 */
public final class HandoverDrains {
    private static final Logger LOG = LoggerFactory.getLogger(HandoverDrains.class);

    private final NodeContext node;
    private final List<Function<Mono<Void>, Mono<Void>>> drains = new CopyOnWriteArrayList<>();
    private final List<BiFunction<String, Mono<Void>, Mono<Void>>> guards = new CopyOnWriteArrayList<>();

    HandoverDrains(NodeContext node) {
        this.node = node;
    }

    /** Adds a drain, until the result is disposed of. */
    public Disposable add(Function<Mono<Void>, Mono<Void>> drain) {
        drains.add(drain);
        return () -> drains.remove(drain);
    }

    /** Adds a guard of handovers for a priority, until the result is disposed of. */
    public Disposable addGuard(BiFunction<String, Mono<Void>, Mono<Void>> guard) {
        guards.add(guard);
        return () -> guards.remove(guard);
    }

    /** The handover to this member, inside of all guards. */
    Mono<Void> guarded(String successor, Mono<Void> handover) {
        return inside(guards, successor, handover, node.signals());
    }

    /** The handover to this member, inside of these guards, each of which is called on {@code signals}. */
    public static Mono<Void> inside(
            List<BiFunction<String, Mono<Void>, Mono<Void>>> guards,
            String successor,
            Mono<Void> handover,
            Scheduler signals) {
        Mono<Void> outermost = handover;
        for (BiFunction<String, Mono<Void>, Mono<Void>> guard : guards) {
            Mono<Void> inner = outermost;
            outermost = Mono.defer(() -> guard.apply(successor, inner)).subscribeOn(signals);
        }
        return outermost;
    }

    /** As {@link #run}, and fails if a drain fails: its work may still run. */
    Mono<Void> runAll(Mono<Void> over) {
        return Flux.fromIterable(drains).flatMap(drain -> call(drain, over)).then();
    }

    private Mono<Void> call(Function<Mono<Void>, Mono<Void>> drain, Mono<Void> over) {
        return Mono.defer(() -> drain.apply(over)).subscribeOn(node.signals());
    }

    /**
     * Completes once all running work has ended. A drain that fails does not prevent the handover.
     *
     * @param over completes when the work may begin again
     */
    public Mono<Void> run(Mono<Void> over) {
        return Flux.fromIterable(drains)
                .flatMap(drain -> call(drain, over)
                        .doOnError(failure -> LOG.warn(
                                "{} hands over without waiting for leader work",
                                node.settings().logPrefix(),
                                failure))
                        .onErrorComplete())
                .then();
    }
}
