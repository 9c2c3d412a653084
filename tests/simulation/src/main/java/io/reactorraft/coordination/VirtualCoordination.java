package io.reactorraft.coordination;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.testkit.SimulatedProcess;

/** The real coordination, on the threads and the clock of a simulated process. */
public final class VirtualCoordination {
    private VirtualCoordination() {}

    /** As {@link Coordination#of}. */
    public static Coordination of(RaftNode<?, ?> node, SimulatedProcess process) {
        Workers workers = new Workers(process.newThread(), process.newThread(), process.newThread(), process::nanoTime);
        return new LocalCoordination(new PartGroup(node), workers, Limits.DEFAULT_SESSION_TIME).start();
    }
}
