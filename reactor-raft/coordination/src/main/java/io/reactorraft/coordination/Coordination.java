package io.reactorraft.coordination;

import io.reactorraft.Codec;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/**
 * Provides locks, named leaderships, jobs, tables and a small shared map to the instances of an application. Their state is
 * replicated by the Raft group that the instances form. Thread-safe.
 *
 * <pre>{@code
 * RaftNode<Void, Void> node = RaftNode.builder("n1").part("coordination", Coordination.state()). … .build();
 * Coordination raft = Coordination.of(node);
 * node.start().then(raft.lock("stock").hold(sale)).subscribe();
 * }</pre>
 *
 * <p>An instance keeps its locks and leaderships while it is connected to the group. If it crashes, other instances can
 * acquire them after 15 seconds, plus the time for an election if it was the group's leader.
 *
 * <p>To keep its session, an instance writes three small heartbeats to the log per session timeout. When it gives up
 * its locks, it logs a warning, and cancels each piece of work on a separate thread. Up to 1,000 such calls of
 * {@code cancel()} may block at the same time, and further cancellations wait.
 *
 * <p>A shutdown waits a ninth of {@code stopGrace}, about 0.9 s, for the locks to be released. A lock that is not
 * released by then becomes free after the session timeout.
 *
 * <p>When an instance leaves a failed group for a new one, it first cancels the work under its locks, and waits up to
 * 15 s for a thread that holds a lock. Pending lock requests, subscriptions to leaderships, and watches continue in the
 * new group.
 *
 * <p><b>Limits.</b>
 *
 * <ul>
 *   <li>A process may hold or wait for 150,000 locks and leaderships, and a group for 200,000. 100,000 of them use
 *       about 20 MB of memory.
 *   <li>The names of all held locks and leaderships may have 16 MiB in UTF-8.
 *   <li>All maps may have 16 MiB. The size of an entry is the sum of its map's prefix, its key and its value, plus 65
 *       bytes. An entry with a time to live or a session counts 128 bytes more.
 * </ul>
 */
public interface Coordination {

    /**
     * Creates the state machine to pass to {@link io.reactorraft.RaftNodeBuilder#part}. Every member of the group must
     * register one under the same name.
     */
    static StateMachine<?, ?> state() {
        return new CoordinationState();
    }

    /**
     * Creates the coordination for a node. Create only one per node and reuse it. It starts and stops with the node.
     *
     * @throws IllegalArgumentException if the node was built without {@link #state}
     */
    static Coordination of(RaftNode<?, ?> node) {
        return of(node, Limits.DEFAULT_SESSION_TIME);
    }

    /**
     * Like {@link #of(RaftNode)}, but with a session timeout other than 15 seconds.
     *
     * @param sessionTime the time without a session heartbeat after which this instance is considered dead, from 1 s to 10 min. The
     *     instance gives up its locks and leaderships when it has been disconnected for 80% of this time, so choose more than twice the
     *     longest expected election or process pause
     */
    static Coordination of(RaftNode<?, ?> node, Duration sessionTime) {
        return LocalCoordination.of(node, sessionTime);
    }

    /** Returns the lock with this name, which may have up to 512 characters. A free lock uses no storage. */
    FencedLock lock(String name);

    /** Returns the leader election with this name, which may have up to 512 characters. */
    Election leadership(String name);

    /**
     * Returns a map that all instances share, for small data such as settings. A value is limited to 256 KiB, and all
     * maps together to 16 MiB.
     *
     * @param prefix identifies the map. All users of a prefix must pass the same codec
     */
    <V> SharedMap<V> map(String prefix, Codec<V> codec);

    /**
     * Creates the tables of this instance. Create them once, and reuse them. With the Spring Boot starter, inject {@link Tables} instead.
     *
     * @throws UnsupportedOperationException if this is a client of servers
     */
    Tables tables(TableSettings settings);

    /**
     * Emits the ids of the running instances as seen by this instance, on subscription and after each change.
     *
     * <p>The first value is emitted when the node has caught up with a leader.
     */
    Flux<Set<String>> instances();

    /**
     * Runs a job on one instance, at most once for each firing (scheduled time). Every instance subscribes to the
     * returned Flux with the same job.
     *
     * <p>The instance that owns the job records each firing in the group before it starts the work. No firing starts while a run is in
     * progress. The next owner runs a missed firing, and merges several missed firings into one run. Nothing runs until all members support
     * jobs ({@link CoordinationAdmin#remembersJobs}).
     *
     * <p>The work starts on {@link reactor.core.scheduler.Schedulers#parallel()}. If the work fails, the run is
     * recorded as failed and the job continues. A {@link java.util.concurrent.CancellationException} marks the run as
     * aborted instead. The run is also cancelled and marked as aborted if this instance loses its session, the node
     * stops, or the Flux is cancelled. Use {@link Job#until} to stop gracefully.
     *
     * <p>A change of the Raft leader does not cancel a run. Work that cannot be cancelled can report its real outcome
     * through {@link JobTurn#errorAfterCancel}. The instance sends this late outcome to the group, or to the group that
     * replaces it, even if the run was already reported as aborted. It keeps one late outcome per job, for up to 10,000
     * jobs, until it stops. It discards the outcome if an operator has freed the run's lock and the work continues for
     * longer than the session timeout. An owner that has lost its session waits 3 s for the late outcomes of other
     * instances before it continues the job.
     *
     * @return the events of the firings that this instance owns. Only the latest 256 events are buffered for a
     *     subscriber without demand. Completes when the node stops. Fails if this instance already runs a job with the
     *     same id, or if the schedule throws
     */
    Flux<JobEvent> schedule(Job job, Function<? super Firing, ? extends Publisher<?>> work);

    /** Returns the operator API, which lists jobs, locks and sessions, triggers and pauses jobs, and frees locks. */
    CoordinationAdmin admin();
}
