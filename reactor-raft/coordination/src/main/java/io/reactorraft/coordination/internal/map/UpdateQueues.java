package io.reactorraft.coordination.internal.map;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Runs this process's updates of one key one at a time, in their order. Updates that run together read the same value, and all but one
 * write a losing entry to the log. Thread-safe; nobody is signalled under the monitor.
 */
public final class UpdateQueues {
    /** Updates that may run or wait in one process. */
    public static final int MAX_UPDATES = 100_000;

    private final Scheduler signals;
    private final int maxUpdates;
    private final Map<String, Set<Turn>> queues = new HashMap<>(); // the first turn of a key runs
    private int updates;

    /** @param begins null: no update was before this one */
    private record Turn(Sinks.@Nullable Empty<Void> begins) {}

    public UpdateQueues(Scheduler signals, int maxUpdates) {
        this.signals = signals;
        this.maxUpdates = maxUpdates;
    }

    /** Subscribes to the update once those before it have ended. */
    <T> Mono<T> inTurn(String key, Mono<T> update) {
        return Mono.using(
                () -> enter(key),
                turn -> turn.begins == null
                        ? update
                        : turn.begins.asMono().publishOn(signals).then(update),
                turn -> {
                    Turn next = leave(key, turn);
                    if (next != null && next.begins != null) {
                        next.begins.tryEmitEmpty();
                    }
                });
    }

    /**
     * The group has failed the update that runs. Those that wait fail with it: if each waited for its own error in turn, the last would
     * be answered after hours.
     */
    void failWaiting(String key, RaftException why) {
        if (why instanceof RaftException.Rejected) { // concerns that update alone
            return;
        }
        RaftException notTried = why instanceof RaftException.OutcomeUnknown
                ? new RaftException.NotLeader(
                        "this update was not tried, because the update before it got no answer: " + why.getMessage(),
                        null)
                : why;
        for (Turn turn : turns(key)) {
            if (turn.begins != null) {
                turn.begins.tryEmitError(notTried); // no effect on the turn that runs
            }
        }
    }

    private synchronized List<Turn> turns(String key) {
        return List.copyOf(queues.getOrDefault(key, Set.of()));
    }

    private synchronized Turn enter(String key) {
        if (updates >= maxUpdates) {
            throw new RaftException.Overloaded(
                    maxUpdates + " updates of the shared map wait in this process", Duration.ofSeconds(1));
        }
        Set<Turn> queue = queues.computeIfAbsent(key, first -> new LinkedHashSet<>());
        Turn turn = new Turn(queue.isEmpty() ? null : Sinks.empty());
        queue.add(turn);
        updates++;
        return turn;
    }

    /** Answers the turn that runs now; null: none is left. */
    private synchronized @Nullable Turn leave(String key, Turn turn) {
        Set<Turn> queue = Objects.requireNonNull(queues.get(key));
        queue.remove(turn);
        updates--;
        if (queue.isEmpty()) {
            queues.remove(key);
            return null;
        }
        return queue.iterator().next();
    }
}
