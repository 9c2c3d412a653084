package io.reactorraft.spring.boot.internal.placement;

import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** Runs the {@link JobPlacement} from the start of the application until the instance has handed its leaderships over. */
public final class PlacementLifecycle implements SmartLifecycle {
    private final Supplier<Optional<JobPlacement>> placement;
    private volatile Disposable running = Disposables.disposed();

    /** There is no placement if this instance can have no others. */
    public PlacementLifecycle(Supplier<Optional<JobPlacement>> placement) {
        this.placement = placement;
    }

    @Override
    public void start() {
        placement.get().ifPresent(found -> running = found.run().subscribe());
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
        return Integer.MAX_VALUE - 1;
    }
}
