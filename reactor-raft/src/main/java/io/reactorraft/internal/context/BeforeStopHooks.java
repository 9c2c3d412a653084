package io.reactorraft.internal.context;

import io.reactorraft.RaftPart;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Runs the work of {@link RaftPart#beforeStop} before a node stops, while the node still takes requests.
 *
 * <p><b>Threads.</b> Any.
 */
public final class BeforeStopHooks {
    private final Lifecycle lifecycle;
    private final Duration patience;
    private final Scheduler timers;
    private final List<Supplier<? extends Mono<?>>> works = new CopyOnWriteArrayList<>();
    private final AtomicBoolean hasBegun = new AtomicBoolean();

    public BeforeStopHooks(NodeContext node) {
        this(node.lifecycle(), node.settings().shareOfGrace(1), node.threads().timers());
    }

    public BeforeStopHooks(Lifecycle lifecycle, Duration patience, Scheduler timers) {
        this.lifecycle = lifecycle;
        this.patience = patience;
        this.timers = timers;
    }

    public void add(Supplier<? extends Mono<?>> work) {
        works.add(work);
    }

    /** Stops the node after that. Whoever subscribes has begun it, and cannot cancel it. */
    public Mono<Void> thenStop() {
        return Mono.defer(() -> {
            if (works.isEmpty() || lifecycle.state() != Lifecycle.State.RUNNING) {
                return lifecycle.stop();
            }
            if (hasBegun.compareAndSet(false, true)) {
                done().subscribe(
                                nothing -> {},
                                impossible -> {},
                                () -> lifecycle.stop().subscribe());
            }
            return lifecycle.closed().then().onErrorComplete();
        });
    }

    /** What fails, or takes longer than its share of the grace, is left behind. */
    private Mono<Void> done() {
        return Flux.fromIterable(works)
                .flatMap(work -> Mono.defer(work)
                        .cancelOn(RaftSchedulers.offTimers())
                        .then()
                        .onErrorComplete())
                .then()
                .timeout(patience, timers)
                .onErrorComplete();
    }
}
