package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.Alarm;
import io.reactorraft.RaftNode;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.reactorraft.spring.boot.internal.host.ReadinessEvents;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Withdraws the application's readiness when its node, or a node of its host, halts because it decides commands otherwise than its group. The load balancer
 * then sends requests elsewhere, and a rollout stops. Other halts leave the readiness alone, since they may hit all instances at once.
 */
public final class DifferingInstance implements ApplicationListener<AvailabilityChangeEvent<?>> {
    private static final Logger LOG = LoggerFactory.getLogger(DifferingInstance.class);

    /** The other listeners hear meanwhile that the application is ready, so that they hear of the refusal after that. */
    private static final Duration FIRST_LOOK = Duration.ofMillis(20);

    private final Supplier<Collection<RaftNode<?, ?>>> nodes;
    private final Flux<?> changes;
    private final Sinks.Many<Boolean> accepted = Sinks.many().replay().latest();
    private final Shutdown shutdown;
    private final ApplicationContext context;
    private boolean isWatching;

    /** Whether the latest event said that the application accepts traffic. */
    private volatile boolean isAccepting;

    /** Whether the latest event was this object's refusal. A refusal of the application's own must not be taken back. */
    private volatile boolean hasWithdrawn;

    /** {@code changes} emits whenever the status of one of the nodes may have changed. */
    public DifferingInstance(
            Supplier<Collection<RaftNode<?, ?>>> nodes,
            Flux<?> changes,
            Shutdown shutdown,
            ApplicationContext context) {
        this.nodes = nodes;
        this.changes = changes;
        this.shutdown = shutdown;
        this.context = context;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
        if (event.getState() == ReadinessState.REFUSING_TRAFFIC) {
            isAccepting = false;
            hasWithdrawn = event.getSource() == this;
        } else if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
            isAccepting = true;
            hasWithdrawn = false;
            accept();
        }
        if (ReadinessEvents.isReady(event, context)) {
            watch();
        }
    }

    /** The application may say at any time that it is ready, which does not make a halted node so. */
    private synchronized void accept() {
        accepted.tryEmitNext(true);
    }

    private synchronized void watch() {
        if (!isWatching) {
            isWatching = true;
            Flux.<Object>merge(
                            changes.delaySubscription(FIRST_LOOK),
                            accepted.asFlux().onBackpressureLatest().delayElements(FIRST_LOOK))
                    .onBackpressureLatest()
                    .takeUntilOther(shutdown.stopping())
                    .concatMap(change -> follow(), 0)
                    .subscribe();
        }
    }

    private Mono<?> follow() {
        boolean differs = differs();
        return (differs ? isAccepting : hasWithdrawn) ? publish(differs) : Mono.empty();
    }

    boolean differs() {
        return nodes.get().stream().anyMatch(DifferingInstance::hasHalted);
    }

    private static boolean hasHalted(RaftNode<?, ?> node) {
        return node.status().alarms().stream()
                .map(Alarm::kind)
                .toList()
                .containsAll(List.of(Alarm.Kind.OUTCOME_DIFFERS, Alarm.Kind.APPLIER_HALTED));
    }

    /** Listeners may block. */
    private Mono<?> publish(boolean differs) {
        return Mono.fromRunnable(() -> {
                    if (!shutdown.hasBegun()) {
                        LOG.warn(
                                differs
                                        ? "This instance refuses traffic, because it decides commands otherwise than its group"
                                        : "This instance accepts traffic again, because it has the state of its group");
                        AvailabilityChangeEvent.publish(
                                context,
                                this,
                                differs ? ReadinessState.REFUSING_TRAFFIC : ReadinessState.ACCEPTING_TRAFFIC);
                    }
                })
                .subscribeOn(RaftSchedulers.blocking())
                .doOnError(failed -> LOG.error("A listener failed on the change of the readiness", failed))
                .onErrorComplete();
    }
}
