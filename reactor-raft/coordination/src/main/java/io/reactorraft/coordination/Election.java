package io.reactorraft.coordination;

import io.reactorraft.RaftNode;
import java.util.Optional;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/**
 * A named leadership, which elects one instance for a task. Each task can have its own. A free leadership goes to the
 * first instance that requests it. A released leadership goes to the waiting instance that holds the fewest.
 */
public interface Election {

    /**
     * Runs the publisher that {@code work} returns only while this instance holds this named leadership, as {@link RaftNode#whileLeader}
     * does for the Raft leadership. The work starts on {@link reactor.core.scheduler.Schedulers#parallel()} each time the leadership is
     * acquired. When it is lost, the work is cancelled on a separate thread, and {@code cancel()} returns before {@link #leader} reports
     * the loss.
     *
     * <p>All subscribers for the same name in one process share the leadership, which is released when the last of them
     * cancels. A later subscriber must acquire it again. Work that completes is not restarted until the leadership is
     * next acquired. If the work fails, the Flux fails and releases the leadership: add {@code retryWhen} to campaign
     * again. The Flux completes when the node stops.
     */
    <T> Flux<T> whileLeader(Function<? super Grant, ? extends Publisher<? extends T>> work);

    /**
     * Returns this leadership's name and fencing token if, judging by its own clock, this instance currently holds the leadership. Always
     * empty unless {@link #whileLeader} is active on this instance. Never blocks.
     */
    Optional<Grant> grant();

    /**
     * Emits this instance's view of which instance holds this named leadership, or empty if none does, on subscription and after each
     * change.
     *
     * <p>The first value is emitted when the node has caught up with a leader.
     */
    Flux<Optional<String>> leader();

    /** Like {@link #leader}, but with the fencing token. Also emits when the same instance is elected again. */
    Flux<Optional<Leader>> leaders();

    /** Emits whether an instance is waiting while another holds the leadership, on subscription and on each change. */
    default Flux<Boolean> contested() {
        return Flux.just(false);
    }
}
