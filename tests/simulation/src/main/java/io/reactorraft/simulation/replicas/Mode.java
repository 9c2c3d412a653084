package io.reactorraft.simulation.replicas;

import java.util.List;
import java.util.stream.Stream;

/** Where the application's state lies. A seed is another run in each mode. */
public enum Mode {
    IN_MEMORY,
    /** Most members have a {@code DiskStateMachine}. */
    ON_DISK;

    /** What the runs of this mode have to reach. */
    public List<Goal> goals() {
        Stream<Goal[]> kinds = this == ON_DISK
                ? Stream.of(Reached.values(), StoreReached.values(), CrashPoint.values())
                : Stream.<Goal[]>of(Reached.values());
        return kinds.flatMap(Stream::of).toList();
    }
}
