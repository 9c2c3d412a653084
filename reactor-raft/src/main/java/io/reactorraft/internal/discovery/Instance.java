package io.reactorraft.internal.discovery;

import io.reactorraft.internal.context.Lifecycle;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.spi.Metric;
import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * The fixed context that all memberships of a self-managed node share: settings, state machines, threads and life
 * cycle. A membership is replaced whenever its group ends, but the application keeps one node, so these things must
 * live outside the membership.
 *
 * <p>{@code SelfManagedNode} makes the instance, and most classes of discovery use it, on any thread. The knowledge
 * that changes over time is in {@link InstanceState}.
 *
 * @param threads the shared threads. The apply and signal schedulers are serial queues, so the work of one membership
 *     runs before the work of the next membership.
 * @param lifecycle the life cycle of the node that the application sees, not that of a member
 * @param control the control queue. It runs every decision and every answer to another instance, so that no answer is
 *     given in the middle of a decision.
 */
public record Instance(
        InstanceSettings settings,
        InstanceServices services,
        Machines<?, ?> machines,
        NodeThreads threads,
        Lifecycle lifecycle,
        SerialQueue control) {

    public static Instance of(
            InstanceSettings settings, InstanceServices services, Machines<?, ?> machines, NodeThreads threads) {
        Lifecycle lifecycle = new Lifecycle(
                "the node of group '" + settings.groupId() + "'",
                threads,
                NodeSettings.shareOfGrace(settings.config(), 1));
        NodeThreads shared = threads.shared(new SerialQueue(threads.apply(), lifecycle::fail), lifecycle.signals());
        return new Instance(
                settings, services, machines, shared, lifecycle, new SerialQueue(threads.timers(), lifecycle::fail));
    }

    public SerialQueue signals() {
        return lifecycle.signals();
    }

    public long nanoTime() {
        return threads.nanoTime().getAsLong();
    }

    /** Completes on the control queue after this time. */
    public Mono<Void> pause(Duration time) {
        return Mono.delay(time, threads.timers()).publishOn(control).then();
    }

    /** Subscribes to the attempt again and again, with a pause in between, until the attempt emits a value or fails. */
    public <T> Mono<T> untilEmitted(Mono<T> attempt, Duration pause) {
        return attempt.repeatWhenEmpty(
                rounds -> rounds.concatMap(round -> pause(pause).thenReturn(round)));
    }

    /**
     * Waits for a step of a shutdown, for at most one share of {@code stopGrace}. A slower step is not cancelled: it
     * goes on in the background. Never fails.
     */
    public Mono<Void> briefly(Mono<Void> step) {
        return step.cache()
                .timeout(NodeSettings.shareOfGrace(settings.config(), 1), threads.timers())
                .onErrorComplete();
    }

    public void count(Metric metric) {
        services.metrics().record(metric, settings.groupId(), null, 1);
    }

    /** Returns the beginning of each log line of the membership with this id. */
    public String logPrefix(String id) {
        return settings.groupId() + "/" + id;
    }
}
