package io.reactorraft.coordination;

import io.reactorraft.Codec;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.CoordinationState;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/**
 * Locks, leaderships, jobs and a small shared map for the instances of one application. They are kept by the Raft group
 * of which each instance is a member. Thread-safe.
 *
 * <pre>{@code
 * RaftNode<Void, Void> node = RaftNode.builder("n1").part("coordination", Coordination.state()). … .build();
 * Coordination raft = Coordination.of(node);
 * node.start().then(raft.lock("stock").hold(sale)).subscribe();
 * }</pre>
 *
 * <p>While an instance is in touch with the group, it keeps what it has. If it dies, others can have it after 15 seconds, and an election
 * if it led the group.
 */
public interface Coordination {

    /** A new state for {@link io.reactorraft.RaftNodeBuilder#part}. Each member of the group needs one, under the same name. */
    static StateMachine<?, ?> state() {
        return new CoordinationState();
    }

    /**
     * The coordination of this instance. Make one for each node, and keep it. It begins once the node runs, and ends with it.
     *
     * @throws IllegalArgumentException if the node was built without {@link #state}
     */
    static Coordination of(RaftNode<?, ?> node) {
        return of(node, Limits.DEFAULT_SESSION_TIME);
    }

    /**
     * The same, with another time for the session than 15 seconds.
     *
     * @param sessionTime without a heartbeat until this instance counts as dead: 1 s to 10 min. The instance gives up all that it has if
     *     it is out of touch for four fifths of that time, so choose more than twice the longest election or pause
     */
    static Coordination of(RaftNode<?, ?> node, Duration sessionTime) {
        return LocalCoordination.of(node, sessionTime);
    }

    /** The lock of this name, of up to 512 characters. It takes no room while nobody has it. */
    FencedLock lock(String name);

    /** The leadership of this name, of up to 512 characters. */
    Election leadership(String name);

    /**
     * A map that all instances share, for settings and the like: up to 16 MiB for all maps, and 256 KiB a value.
     *
     * @param prefix tells maps apart; all who use one give the same codec
     */
    <V> SharedMap<V> map(String prefix, Codec<V> codec);

    /** The ids of the running instances, as this one sees them: now, then at each change. */
    Flux<Set<String>> instances();

    /**
     * Runs a job on one instance, at most once for each firing. Every instance subscribes to this, with the same job.
     *
     * <p>The owner claims each firing in the group before the work begins, and no firing begins beside an open run. The next owner makes
     * up for a firing that was missed, and several become one. Nothing runs until {@link CoordinationAdmin#remembersJobs} is true.
     *
     * <p>The work begins on a thread of {@link reactor.core.scheduler.Schedulers#parallel()}. Its error is the outcome of the run, and the
     * job goes on. The run is broken off if the work fails with a {@link java.util.concurrent.CancellationException}. It is cancelled and
     * broken off if this instance loses its session, if the node stops, or if this Flux is cancelled: {@link Job#until} ends in order.
     *
     * @return what becomes of the firings that this instance owns. A subscriber without demand loses all but the latest 256 events.
     *     Completes when the node stops. Fails if this instance runs a job of that id already, or if the schedule throws
     */
    default Flux<JobEvent> schedule(Job job, Function<? super Firing, ? extends Publisher<?>> work) {
        return Flux.error(new UnsupportedOperationException(getClass().getName() + " does not run jobs"));
    }

    /** Lists jobs, locks and sessions for an operator, runs and pauses jobs, and frees locks. */
    default CoordinationAdmin admin() {
        throw new UnsupportedOperationException(getClass().getName() + " has no lists of jobs and locks");
    }
}
