package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.spring.boot.internal.host.ReadinessEvents;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Signals when the application is ready for the first time, which is after its {@code ApplicationRunner} and
 * {@code CommandLineRunner} beans have run. Jobs wait for this signal, so that an instance that is still starting
 * claims no firing. Thread-safe.
 */
public final class JobReadiness implements ApplicationListener<ApplicationEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(JobReadiness.class);

    private final ApplicationContext context;
    private final Sinks.Empty<Void> isReady = Sinks.empty();
    private final Sinks.Empty<Void> isRefreshed = Sinks.empty();
    private final Mono<Void> ready;

    /**
     * Creates the listener, which receives events only once it is a bean.
     *
     * @param hasRunners whether {@code SpringApplication} runs the context. Any other context is ready once it is
     *     refreshed
     * @param limit how long to wait for the runners, since a runner may never return. With zero, jobs do not wait for
     *     them
     */
    public JobReadiness(ApplicationContext context, boolean hasRunners, Duration limit) {
        this.context = context;
        this.ready = isRefreshed
                .asMono()
                .then(
                        hasRunners && !limit.isZero()
                                ? isReady.asMono().timeout(limit, Mono.fromRunnable(() -> warn(limit)))
                                : Mono.empty())
                .cache();
    }

    private static void warn(Duration limit) {
        LOG.warn(
                "The application is not ready after {} (reactor-raft.jobs.ready-timeout), and its jobs wait no longer."
                        + " If a runner is meant never to return, set that property to 0s",
                limit);
    }

    /** Completes when jobs may run. */
    public Mono<Void> ready() {
        return ready;
    }

    /** Ignores the events of child contexts, which arrive here, too. */
    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ContextRefreshedEvent refreshed
                && refreshed.getApplicationContext().equals(context)) {
            isRefreshed.tryEmitEmpty();
        } else if (event instanceof AvailabilityChangeEvent<?> change && ReadinessEvents.isReady(change, context)) {
            isReady.tryEmitEmpty();
        }
    }
}
