package io.reactorraft.internal.leadership;

import io.reactorraft.internal.context.NodeContext;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The application's ways to let its running leader work end before a planned handover ({@code RaftNode.beforeHandover}).
 *
 * <p><b>Threads.</b> Any. The application is called on the signal thread.
 */
public final class HandoverDrains {
    private static final Logger LOG = LoggerFactory.getLogger(HandoverDrains.class);

    private final NodeContext node;
    private final List<Function<Mono<Void>, Mono<Void>>> drains = new CopyOnWriteArrayList<>();

    HandoverDrains(NodeContext node) {
        this.node = node;
    }

    /** Adds a drain, until the result is disposed of. */
    public Disposable add(Function<Mono<Void>, Mono<Void>> drain) {
        drains.add(drain);
        return () -> drains.remove(drain);
    }

    /**
     * Completes once all running work has ended. A drain that fails does not prevent the handover.
     *
     * @param over completes when the work may begin again
     */
    public Mono<Void> run(Mono<Void> over) {
        return Flux.fromIterable(drains)
                .flatMap(drain -> Mono.defer(() -> drain.apply(over))
                        .subscribeOn(node.signals())
                        .doOnError(failure -> LOG.warn(
                                "{} hands over without waiting for leader work",
                                node.settings().logPrefix(),
                                failure))
                        .onErrorComplete())
                .then();
    }
}
