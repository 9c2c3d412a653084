package io.reactorraft;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** How slow the state machines of a {@link VirtualCluster} are. */
public final class Slowness {
    private final Map<String, Duration> restoreTimes = new HashMap<>();
    private final Map<String, Duration> applyDelays = new HashMap<>();

    /** From now on the node's state machine takes so long to restore a snapshot. */
    public void restoresIn(String id, Duration duration) {
        restoreTimes.put(id, duration);
    }

    /** The node's apply thread begins each turn so much later. Call it before the node's start, with zero if need be. */
    public void appliesAfter(String id, Duration delay) {
        applyDelays.put(id, delay);
    }

    Mono<Void> restoring(String id, Scheduler time) {
        return Mono.defer(() -> Mono.justOrEmpty(restoreTimes.get(id)))
                .flatMap(duration -> Mono.delay(duration, time))
                .then();
    }

    Scheduler applyThread(String id, Scheduler time) {
        return applyDelays.containsKey(id)
                ? Schedulers.fromExecutor(task -> time.schedule(
                        task, Objects.requireNonNull(applyDelays.get(id)).toNanos(), TimeUnit.NANOSECONDS))
                : time;
    }
}
