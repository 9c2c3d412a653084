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
 * @param name DNS name that lists the addresses of all running instances, ready or not. A bean of type Discovery replaces it.
 * @param port Port of each instance for its peers. With the database, an instance takes a free port if this is unset and 7001 is taken.
 * @param settle How long an instance waits before it may bootstrap a group: the age of the oldest possible list, plus 5 s. Below 30 s
 *     only for development. Not with the database.
 * @param earlyReadiness Whether an instance is ready after 5 s if each listed address knows no leader or refuses the connection. The first
 *     rollout needs that.
 * @param patience How long an instance stays unready while it cannot rule out that a group runs. Twelve times settle unless set.
 * @param voters Largest number of voters, 3 or 5.
 * @param zone Zone of this instance. The group spreads its voters over the zones.
 * @param stateMayBeLost Whether the application accepts that its own replicated state is lost with the last instance, and that a lost
 *     majority may take the last acknowledged writes with it.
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
