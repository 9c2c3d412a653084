package io.reactorraft.server.member;

import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.Shortage;
import io.reactorraft.server.text.EnumNames;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Counts sessions and locks now and then, for the alarms of the status, and logs when such an alarm begins or ends. */
final class ShortageCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ShortageCheck.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private ShortageCheck() {}

    /** Until it is cancelled; never fails. */
    static Mono<Void> run(Replica replica, Scheduler scheduler) {
        Set<Shortage> raised = EnumSet.noneOf(Shortage.class);
        return Flux.interval(POLL_INTERVAL, scheduler)
                .onBackpressureDrop()
                .concatMap(tick -> replica.sessions().lists().count().onErrorComplete(), 1)
                .doOnNext(usage -> tell(replica, raised))
                .then()
                .onErrorComplete(); // stopped before it began
    }

    private static void tell(Replica replica, Set<Shortage> raised) {
        for (Shortage shortage : Shortage.values()) {
            String message = shortage.message(replica);
            if (message != null && raised.add(shortage)) {
                LOG.warn("Alarm {}: {}", EnumNames.of(shortage), message);
            } else if (message == null && raised.remove(shortage)) {
                LOG.info("The alarm {} is over", EnumNames.of(shortage));
            }
        }
    }
}
