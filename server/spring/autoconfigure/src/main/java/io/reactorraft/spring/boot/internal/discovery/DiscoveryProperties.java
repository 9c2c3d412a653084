package io.reactorraft.spring.boot.internal.discovery;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.context.annotation.Lazy;

/**
 * The properties of discovery, by which instances without fixed ids and volumes find each other. {@link DiscoveredNode}
 * checks them and passes them to the node's builder. The descriptions below also become the configuration metadata, and
 * a test compares them with the manual.
 *
 * @param name DNS name that resolves to all running instances, including those that are not ready. If a Discovery bean
 *     exists, it is used instead.
 * @param port Port on which each instance listens for other members. With database discovery, an instance uses a free
 *     port if this is not set and 7001 is in use.
 * @param settle Time that an instance waits before it may bootstrap a group. Set it to the longest time for which the
 *     list of instances can be outdated, plus 5 s. Use less than 30 s only for development. Not for database discovery.
 * @param earlyReadiness Whether an instance reports readiness after 5 s if every listed address either knows no leader
 *     or refuses the connection. Required for the first rollout.
 * @param patience Time that an instance stays unready while it cannot rule out that a group is running. Any sign of a
 *     group, such as a rejected handshake, restarts this time. Defaults to twelve times reactor-raft.discovery.settle.
 *     If neither property is set, this time is 8m.
 * @param voters Maximum number of voting members, either 3 or 5.
 * @param zone Availability zone of this instance. The group spreads its voters across zones.
 * @param stateMayBeLost Whether the application accepts that acknowledged writes may be lost. DNS discovery needs this
 *     for a state machine, the shared map, ShedLock and pausing jobs. Database discovery needs it only if the database
 *     is not durable.
 */
@Lazy
@ConfigurationProperties("reactor-raft.discovery")
public record DiscoveryProperties(
        @Nullable String name,
        @DefaultValue("7001") int port,

        @DefaultValue("40s") @DurationUnit(ChronoUnit.SECONDS)
        Duration settle,

        @DefaultValue("true") boolean earlyReadiness,
        @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration patience,

        @DefaultValue("5") int voters,
        @Nullable String zone,
        @DefaultValue("false") boolean stateMayBeLost) {}
