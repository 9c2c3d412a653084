package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.host.FallbackBean;
import io.reactorraft.spring.boot.internal.host.OrderedEvents;
import io.reactorraft.spring.boot.internal.integration.GroupLockRegistry;
import io.reactorraft.spring.boot.internal.integration.IntegrationProperties;
import io.reactorraft.spring.boot.internal.integration.RoleLeadership;
import io.reactorraft.spring.boot.internal.integration.RoleLeaderships;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Gives Spring Integration the locks of the group, and a leadership for each of its roles that the properties name.
 *
 * <p>The registry is registered after all configuration classes, so {@code @ConditionalOnBean} does not see it.
 *
 * <p>Each role has its own thread, on which its {@code OnGrantedEvent} and {@code OnRevokedEvent} are published. An
 * instance releases a role only after the listeners have returned.
 *
 * <p>Only the endpoints whose role is the group id receive the events of the Raft leadership. With
 * {@code reactor-raft.integration.group-events=true}, all listeners do.
 *
 * <p>The reason is that most listeners do not check an event's role. They could act as the leader on two instances if
 * they received the events of two elections.
 */
@AutoConfiguration(after = RaftCoordinationAutoConfiguration.class)
@ConditionalOnClass({Coordination.class, LockRegistry.class})
@ConditionalOnBean(Coordination.class)
@EnableConfigurationProperties(IntegrationProperties.class)
public class RaftLockRegistryAutoConfiguration {

    @Bean
    static FallbackBean raftLockRegistryFallback() {
        return GroupLockRegistry.asFallback("raftLockRegistry");
    }

    @Bean
    RoleLeaderships raftRoleLeaderships(
            IntegrationProperties properties, ObjectProvider<Coordination> coordination, ApplicationContext context) {
        OrderedEvents events = new OrderedEvents(context);
        return new RoleLeaderships(
                properties.roles(), role -> new RoleLeadership(role, coordination.getObject(), events));
    }
}
