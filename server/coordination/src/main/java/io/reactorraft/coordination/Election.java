package io.reactorraft.coordination;

import io.reactorraft.RaftNode;
import java.util.Optional;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/**
 * A leadership with a name, for one job. There may be as many as there are jobs. The first instance that asks for a free one gets it.
 * When it is given up, the waiting instance that has the fewest gets it.
 */
public interface Election {

    /**
     * Runs work only while this instance has the leadership, as {@link RaftNode#whileLeader} does for the group's own. The work begins with
     * each leadership, on a thread of {@link reactor.core.scheduler.Schedulers#parallel()}. When the leadership is lost, the work is
     * cancelled on a thread of its own, and {@code cancel()} has returned before {@link #leader} shows the loss.
     *
     * <p>All who call this for one name in one process share the leadership, and give it up when the last one cancels. A later
     * subscription waits for a new grant. Work that completes is not begun again in the same leadership. An error of the work ends this
     * Flux and gives the leadership up: add {@code retryWhen} to stand again. When the node stops, the Flux completes.
     */
    <T> Flux<T> whileLeader(Function<? super Grant, ? extends Publisher<? extends T>> work);

    /**
     * What this instance was granted, if it has the leadership at this moment, by its own clock. Empty unless {@link #whileLeader} runs
     * here. Never blocks.
     */
    Optional<Grant> grant();

    /** The id of the instance that leads, as this one sees it: now, then at each change. Empty: none does. */
    Flux<Optional<String>> leader();

    /** As {@link #leader}, with the fencing token. Also emits when the same instance gets the leadership anew. */
    default Flux<Optional<Leader>> leaders() {
        return Flux.error(
                new UnsupportedOperationException("this implementation of Election does not know the fencing token"));
    }

    /** Whether an instance waits for the leadership while another has it: now, then at each change. */
    default Flux<Boolean> contested() {
        return Flux.just(false);
    }
}
