package io.reactorraft.spring.boot;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.RaftLeadership;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.leader.event.OnGrantedEvent;

/** Tells listeners of Spring Integration's leader election as well. */
@AutoConfiguration(after = RaftAutoConfiguration.class)
@ConditionalOnClass(OnGrantedEvent.class)
@ConditionalOnBean({RaftNode.class, RaftLeadership.class, LeadershipStreams.class})
public class RaftIntegrationAutoConfiguration {

    /** On a thread of their own, so that endpoints do not go on while a listener of the application is busy. */
    @Bean
    LeadershipEvents raftIntegrationEvents(
            RaftNode<?, ?> node,
            RaftLeadership leadership,
            LeadershipStreams streams,
            ApplicationEventPublisher events) {
        return new LeadershipEvents(leadership, streams, new IntegrationEvents(node, leadership, events));
    }
}
