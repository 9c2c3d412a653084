package io.reactorraft.coordination;

import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.table.TableHost;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.time.Duration;
import reactor.core.scheduler.Scheduler;

/** The real coordination, on the threads and the clock of a simulated process. */
public final class VirtualCoordination {
    private VirtualCoordination() {}

    /** As {@link Coordination#of}. */
    public static Coordination of(RaftNode<?, ?> node, SimulatedProcess process) {
        return of(node, process, Limits.DEFAULT_SESSION_TIME);
    }

    /** Creates a coordination in the simulated process, with the given session timeout. */
    public static Coordination of(RaftNode<?, ?> node, SimulatedProcess process, Duration sessionTime) {
        Workers workers = new Workers(process.newThread(), process.newThread(), process.newThread(), process::nanoTime);
        return new LocalCoordination(new PartGroup(node), workers, sessionTime).start();
    }

    /**
     * As {@link Coordination#tables}, for a coordination of this class.
     *
     * @param functions runs the functions of transactions
     * @param maxReaderBytes lowers the budget of all readers
     */
    public static Tables tables(
            Coordination coordination,
            SimulatedProcess process,
            TableSettings settings,
            Scheduler functions,
            long maxReaderBytes) {
        return ((LocalCoordination) coordination)
                .tables(settings, TableHost.NONE, functions, process.newThread(), maxReaderBytes);
    }

    /** Returns a new coordination state machine. */
    public static StateMachine<?, ?> newState() {
        return new CoordinationState();
    }
}
