package io.reactorraft.spring.boot.internal.integration;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the support for Spring Integration.
 *
 * @param roles Roles of Spring Integration that one instance has at a time, each by a leadership of its own. Their endpoints run there.
 * @param groupEvents Whether listeners get OnGrantedEvent and OnRevokedEvent for the leadership of the group. Default: only without roles.
 * @param keepLockRegistry Whether the starter's LockRegistry goes before that of an auto-configuration that comes later, as up to release 0.5.
 */
@ConfigurationProperties("reactor-raft.integration")
public record IntegrationProperties(
        @DefaultValue List<String> roles,
        @Nullable Boolean groupEvents,
        @DefaultValue("false") boolean keepLockRegistry) {
    public static final String GROUP_EVENTS = "reactor-raft.integration.group-events";
    public static final String KEEP_LOCK_REGISTRY = "reactor-raft.integration.keep-lock-registry";
}
