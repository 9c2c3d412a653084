package io.reactorraft.simulation.deployment;

import io.reactorraft.Discovery;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Machines whose instances meet in a store, and whose monotonic clocks drift. */
final class StorePlatform implements Platform {
    private static final long MAX_DRIFT_PARTS_PER_MILLION = 30_000;

    private final SimulatedWorld world;
    private final SimulatedStore store;
    private final Consumer<Instance> application;
    private @Nullable Duration nextSession;
    private long clockErrorMillis;

    /** {@code application} is given each instance that has started. */
    StorePlatform(SimulatedWorld world, SimulatedStore store, Consumer<Instance> application) {
        this.world = world;
        this.store = store;
        this.application = application;
    }

    /** For the next instance alone. */
    void nextSession(Duration time) {
        nextSession = time;
    }

    /** The wall clocks of all further instances are so far ahead. */
    void shiftClocks(Duration error) {
        clockErrorMillis = error.toMillis();
    }

    @Override
    public SimulatedProcess newProcess(String address, long skewMillis) {
        long most = MAX_DRIFT_PARTS_PER_MILLION;
        return world.newProcess(
                address, skewMillis + clockErrorMillis, world.oneOf(List.of(-most, most, world.between(-most, most))));
    }

    @Override
    public Discovery discoveryOf(SimulatedProcess process) {
        return Discovery.inStore(store.of(process));
    }

    @Override
    public @Nullable Duration sessionTime() {
        return nextSession;
    }

    @Override
    public void started(Instance instance) {
        nextSession = null;
        application.accept(instance);
    }
}
