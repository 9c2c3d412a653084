package io.reactorraft.spring.boot.internal.integration;

import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * What Spring Integration gets from the group.
 *
 * @param roles Roles of Spring Integration that one instance has at a time, each by a leadership of its own. Their endpoints run there.
 */
@ConfigurationProperties("reactor-raft.integration")
public record IntegrationProperties(@DefaultValue List<String> roles) {}
