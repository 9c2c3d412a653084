package io.reactorraft.spring.boot.internal.lifecycle;

import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Runs the {@code JobPlacement} from the start of the application until this instance has handed its leaderships over
 * at the shutdown. Spring calls this bean on the thread that starts or stops the context.
 */
public final class PlacementLifecycle implements SmartLifecycle {
    private final Supplier<Optional<Mono<Void>>> placement;
    private volatile Disposable running = Disposables.disposed();

    /**
     * Takes a supplier that is called at the start. Its result is empty if there can be no other instances, or if there
     * is no unique coordination to use.
     */
    public PlacementLifecycle(Supplier<Optional<Mono<Void>>> placement) {
        this.placement = placement;
    }

    @Override
    public void start() {
        placement.get().ifPresent(found -> running = found.subscribe());
    }

    @Override
    public void stop() {
        running.dispose();
    }

    @Override
    public boolean isRunning() {
        return !running.isDisposed();
    }

    @Override
    public int getPhase() {
        // Spring stops higher phases first. NodeLifecycle and ClientLifecycle hand over in the highest phase.
        return Integer.MAX_VALUE - 1;
    }
}
