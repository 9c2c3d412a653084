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
 * What all memberships of one process share.
 *
 * @param threads its apply and signal schedulers are serial queues, so the work of one membership comes before that of the next
 * @param control runs every decision, and every answer to another instance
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

    /** Repeats the try, with pauses, until it emits. */
    public <T> Mono<T> untilEmitted(Mono<T> attempt, Duration pause) {
        return attempt.repeatWhenEmpty(
                rounds -> rounds.concatMap(round -> pause(pause).thenReturn(round)));
    }

    /** Waits for the step, for one share of the time that a stop may take. A slower step goes on by itself. Never fails. */
    public Mono<Void> briefly(Mono<Void> step) {
        return step.cache()
                .timeout(NodeSettings.shareOfGrace(settings.config(), 1), threads.timers())
                .onErrorComplete();
    }

    public void count(Metric metric) {
        services.metrics().record(metric, settings.groupId(), null, 1);
    }

    /** The beginning of each line that this membership logs. */
    public String logPrefix(String id) {
        return settings.groupId() + "/" + id;
    }
}
