package io.reactorraft.spring.boot.internal.locks;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the session under which this instance holds locks and leaderships, and runs jobs.
 *
 * @param sessionTime Session timeout, from 1s to 10m, and at least 5s for a client. After this time without a heartbeat,
 *     an instance is considered dead, and other instances take over its locks, named leaderships and jobs.
 */
@ConfigurationProperties("reactor-raft.coordination")
public record CoordinationProperties(@DefaultValue("15s") Duration sessionTime) {

    public CoordinationProperties {
        if (sessionTime.compareTo(Duration.ofSeconds(1)) < 0 || sessionTime.compareTo(Duration.ofMinutes(10)) > 0) {
            throw new IllegalArgumentException("reactor-raft.coordination.session-time is " + sessionTime.toMillis()
                    + " ms, and must be from 1s to 10m. A number without a unit counts as milliseconds");
        }
    }
}
