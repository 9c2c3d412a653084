package io.reactorraft.server.member;

import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.ServerAlarm;
import io.reactorraft.server.text.EnumNames;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Counts sessions and locks now and then, for the alarms of the status, and logs when a {@link ServerAlarm} begins or ends. */
final class AlarmCheck {

    private static final Logger LOG = LoggerFactory.getLogger(AlarmCheck.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private AlarmCheck() {}

    /** Until it is cancelled; never fails. */
    static Mono<Void> run(Replica replica, Scheduler scheduler) {
        Set<ServerAlarm> raised = EnumSet.noneOf(ServerAlarm.class);
        return Flux.interval(POLL_INTERVAL, scheduler)
                .onBackpressureDrop()
                .concatMap(tick -> replica.sessions().lists().count().onErrorComplete(), 1)
                .doOnNext(usage -> tell(replica, raised))
                .then()
                .onErrorComplete(); // stopped before it began
    }

    private static void tell(Replica replica, Set<ServerAlarm> raised) {
        for (ServerAlarm alarm : ServerAlarm.values()) {
            String message = alarm.message(replica);
            if (message != null && raised.add(alarm)) {
                LOG.warn("Alarm {}: {}", EnumNames.of(alarm), message);
            } else if (message == null && raised.remove(alarm)) {
                LOG.info("The alarm {} is over", EnumNames.of(alarm));
            }
        }
    }
}
