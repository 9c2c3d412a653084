package io.reactorraft.spring.boot;

import io.reactorraft.RaftNode;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Adds {@code /actuator/raft}, where the application exposes it. */
@AutoConfiguration(after = RaftAutoConfiguration.class)
@ConditionalOnClass({WebEndpoint.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnBean(RaftNode.class)
@ConditionalOnAvailableEndpoint(endpoint = RaftEndpoint.class)
public class RaftEndpointAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    RaftEndpoint raftEndpoint(RaftNode<?, ?> node) {
        return new RaftEndpoint(node);
    }
}
