package io.reactorraft.internal.context;

import io.reactorraft.RaftPart;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * What a node does before it stops, while it still takes requests ({@link RaftPart#beforeStop}).
 *
 * <p><b>Threads.</b> Any.
 */
public final class LastWork {
    private final NodeContext node;
    private final List<Supplier<? extends Mono<?>>> works = new CopyOnWriteArrayList<>();
    private final AtomicBoolean hasBegun = new AtomicBoolean();

    public LastWork(NodeContext node) {
        this.node = node;
    }

    public void add(Supplier<? extends Mono<?>> work) {
        works.add(work);
    }

    /** Stops the node after that. Whoever subscribes has begun it, and cannot cancel it. */
    public Mono<Void> thenStop() {
        return Mono.defer(() -> {
            if (works.isEmpty() || node.lifecycle().state() != Lifecycle.State.RUNNING) {
                return node.lifecycle().stop();
            }
            if (hasBegun.compareAndSet(false, true)) {
                done().subscribe(
                                nothing -> {},
                                impossible -> {},
                                () -> node.lifecycle().stop().subscribe());
            }
            return node.lifecycle().closed().then().onErrorComplete();
        });
    }

    /** What fails, or takes longer than its share of the grace, is left behind. */
    private Mono<Void> done() {
        return Flux.fromIterable(works)
                .flatMap(work -> Mono.defer(work).then().onErrorComplete())
                .then()
                .timeout(node.settings().shareOfGrace(1), node.threads().timers())
                .onErrorComplete();
    }
}
