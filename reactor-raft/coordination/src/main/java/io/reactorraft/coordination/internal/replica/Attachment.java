package io.reactorraft.coordination.internal.replica;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Ties listeners to the replica of one node, until the node ends, and has the node end the sessions of processes that are gone. A listener
 * misses nothing: it is shown the whole state in the same step in which it begins to listen. Thread-safe.
 */
public final class Attachment {
    private final Group group;
    private final Workers workers;
    private final SessionExpiry expiry;
    private final List<StateListener> listeners;
    private volatile boolean listens; // written on the apply thread

    /** @param listeners are told in this order */
    public Attachment(Group group, Workers workers, Duration sessionTime, List<StateListener> listeners) {
        this.group = group;
        this.workers = workers;
        this.expiry = new SessionExpiry(group, workers, sessionTime);
        this.listeners = listeners;
    }

    /**
     * Does nothing until the node runs.
     *
     * @param ready runs once the listeners listen and the node has caught up with a leader
     */
    void start(Runnable ready) {
        group.ready()
                .then(attach())
                .retryWhen(workers.retry()) // the replica may have halted
                .takeUntilOther(group.ended())
                .subscribe(
                        listening -> {
                            ready.run();
                            expiry.start();
                        },
                        stopped -> {}); // told below
        group.ended().subscribe(nothing -> {}, impossible -> {}, expiry::end);
    }

    /** Begins to listen now, for a request that does not wait until the node has caught up. */
    public void listen() {
        if (!listens) {
            attach().onErrorComplete().subscribe(); // start() tries again
        }
    }

    private Mono<Boolean> attach() {
        return group.read(Consistency.STALE, state -> {
            if (!listens) {
                listeners.forEach(state::listen);
                listeners.forEach(each -> each.replaced(state));
                listens = true;
            }
            return true;
        });
    }
}
