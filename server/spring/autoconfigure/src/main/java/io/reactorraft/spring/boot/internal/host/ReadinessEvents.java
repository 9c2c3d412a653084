package io.reactorraft.spring.boot.internal.host;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;

/**
 * Tells the application's own readiness from that of a child application. A context also receives the events of its
 * children, and a child may be ready while the parent's runners still run.
 */
public final class ReadinessEvents {
    private ReadinessEvents() {}

    /** Returns whether the event says that this context accepts traffic. */
    public static boolean isReady(AvailabilityChangeEvent<?> event, ApplicationContext context) {
        return event.getState() == ReadinessState.ACCEPTING_TRAFFIC
                && (!(event.getSource() instanceof ApplicationContext source) || source.equals(context));
    }
}
