package io.reactorraft.spring.boot.internal.lifecycle;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The shutdown of the application, for beans that take locks or have to give locks back. On any thread. */
public final class Shutdown {
    private static final Logger LOG = LoggerFactory.getLogger(Shutdown.class);

    private final BooleanSupplier isContextClosing;
    private final Duration grace;
    private final List<Supplier<Mono<Void>>> lastWork = new CopyOnWriteArrayList<>();
    private final Sinks.Empty<Void> stopping = Sinks.empty();
    private volatile boolean begun;

    public Shutdown(BooleanSupplier isContextClosing, Duration grace) {
        this.isContextClosing = isContextClosing;
        this.grace = grace;
    }

    /** How long the last work may take. */
    public Duration grace() {
        return grace;
    }

    /** True from the first moment of the context's {@code close()}, before any listener or bean hears of it. */
    public boolean hasBegun() {
        return begun || isContextClosing.getAsBoolean();
    }

    /** For a context that is stopped and not closed, or whose start has failed. */
    public void begin() {
        begun = true;
        stopping.tryEmitEmpty();
    }

    /** Completes when the first beans stop. */
    public Mono<Void> stopping() {
        return stopping.asMono();
    }

    /**
     * Has the node wait for this work. The work begins when the application's executors and other beans
     * are destroyed. The node still takes requests then. The work must not block, and has to limit its own time.
     */
    public void beforeNodeStops(Supplier<Mono<Void>> work) {
        lastWork.add(work);
    }

    /** Begins all that work on the subscribing thread, which closes the context. Never fails. */
    Mono<Void> runLastWork() {
        return Flux.fromIterable(lastWork)
                .flatMap(work -> Mono.defer(work)
                        .doOnError(failed -> LOG.warn("The last work before the Raft node stops has failed", failed))
                        .onErrorComplete())
                .then();
    }
}
