package io.reactorraft.spring.boot;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.client.ApplicationLeadership;
import io.reactorraft.spring.boot.internal.integration.GroupAudience;
import io.reactorraft.spring.boot.internal.integration.IntegrationEvents;
import io.reactorraft.spring.boot.internal.integration.IntegrationProperties;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipEvents;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipStreams;
import io.reactorraft.spring.boot.internal.node.Handover;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.integration.leader.event.OnGrantedEvent;
import reactor.core.publisher.Mono;

/** Tells listeners of Spring Integration's leader election as well. */
@AutoConfiguration(after = {RaftAutoConfiguration.class, RaftClientAutoConfiguration.class})
@ConditionalOnClass(OnGrantedEvent.class)
@ConditionalOnBean({RaftLeadership.class, LeadershipStreams.class})
@EnableConfigurationProperties(IntegrationProperties.class)
public class RaftIntegrationAutoConfiguration {
    @Bean
    @Lazy(false)
    GroupAudience raftGroupAudience(ApplicationContext context, IntegrationProperties properties) {
        return new GroupAudience(context, properties);
    }

    /** On a thread of their own, so that endpoints do not go on while a listener of the application is busy. */
    @Bean
    LeadershipEvents raftIntegrationEvents(
            ObjectProvider<RaftNode<?, ?>> nodes,
            RaftProperties properties,
            RaftLeadership leadership,
            LeadershipStreams streams,
            GroupAudience events) {
        RaftNode<?, ?> node = nodes.getIfAvailable();
        String role = node == null ? properties.groupId() : node.groupId();
        Mono<?> handover = node == null ? Mono.fromRunnable(() -> standBack(leadership)) : Handover.toBestVoter(node);
        return new LeadershipEvents(leadership, streams, new IntegrationEvents(role, handover, leadership, events));
    }

    private static void standBack(RaftLeadership leadership) {
        if (leadership instanceof ApplicationLeadership application) {
            application.standBack();
        }
    }
}
