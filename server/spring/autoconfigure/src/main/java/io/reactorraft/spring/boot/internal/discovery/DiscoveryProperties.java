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
 * @param firstRollout Whether this rollout adds the starter to a running application. An instance then reports readiness
 *     without a group, so that the old instances stop. Remove it afterwards, or a later rollout may lose the state. No effect
 *     with database discovery.
 * @param voters Maximum number of voting members, either 3 or 5.
 * @param zone Availability zone of this instance. The group spreads its voters across zones.
 * @param stateMayBeLost Whether the application accepts that acknowledged writes may be lost. DNS discovery always
 *     needs this. Database discovery needs it only if the database
 *     is not durable.
 */
@Lazy
@ConfigurationProperties("reactor-raft.discovery")
public record DiscoveryProperties(
        @Nullable String name,
        @DefaultValue("7001") int port,

        @DefaultValue("40s") @DurationUnit(ChronoUnit.SECONDS)
        Duration settle,

        @DefaultValue("false") boolean firstRollout,
        @DefaultValue("5") int voters,
        @Nullable String zone,
        @DefaultValue("false") boolean stateMayBeLost) {}
