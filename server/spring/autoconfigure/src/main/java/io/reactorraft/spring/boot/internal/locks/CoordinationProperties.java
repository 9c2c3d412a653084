package io.reactorraft.spring.boot.internal.locks;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The session under which this instance holds locks, leaderships and runs.
 *
 * @param sessionTime Time without a heartbeat until an instance counts as dead, and others get its locks, named leaderships and jobs. From
 *     1s to 10m.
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
