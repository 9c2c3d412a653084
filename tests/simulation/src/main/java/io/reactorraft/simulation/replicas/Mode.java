package io.reactorraft.simulation.replicas;

import java.util.List;
import java.util.stream.Stream;

/** Where the application's state lies, and whether all replicas are right. A seed is another run in each mode. */
public enum Mode {
    IN_MEMORY,
    /** Most members have a {@code DiskStateMachine}. */
    ON_DISK,
    /** One member has other code. Every fourth seed is on disk. */
    WRONG_REPLICA;

    /** What the runs of this mode have to reach. */
    public List<Goal> goals() {
        Stream<Goal[]> kinds = switch (this) {
            case IN_MEMORY -> Stream.<Goal[]>of(Reached.values());
            case ON_DISK -> Stream.of(Reached.values(), StoreReached.values(), CrashPoint.values());
            case WRONG_REPLICA -> Stream.<Goal[]>of(WrongReached.values());
        };
        return kinds.flatMap(Stream::of).toList();
    }
}
