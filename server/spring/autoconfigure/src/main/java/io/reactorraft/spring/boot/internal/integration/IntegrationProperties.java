package io.reactorraft.spring.boot.internal.integration;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the support for Spring Integration.
 *
 * @param roles Spring Integration roles whose endpoints run on only one instance at a time. Each role has its own
 *     leader election.
 * @param groupEvents Whether to publish OnGrantedEvent and OnRevokedEvent for the leadership of the group. If it is
 *     not set, they are not published, and the start warns if the application has listeners.
 */
@ConfigurationProperties("reactor-raft.integration")
public record IntegrationProperties(
        @DefaultValue List<String> roles, @Nullable Boolean groupEvents) {
    public static final String GROUP_EVENTS = "reactor-raft.integration.group-events";
}
