package io.reactorraft.spring.boot;

import io.reactorraft.spring.boot.internal.form.OnForm;
import io.reactorraft.spring.boot.internal.form.OnRaftEnabled;
import io.reactorraft.spring.boot.internal.node.RecoveryProperties;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.annotation.Order;

/** Lets one survivor go on alone, if {@code reactor-raft.force-new-cluster} names it. */
@AutoConfiguration(before = RaftAutoConfiguration.class)
@Conditional({OnRaftEnabled.class, OnForm.Fixed.class})
@EnableConfigurationProperties(RecoveryProperties.class)
public class RaftRecoveryAutoConfiguration {

    @Bean
    @Order(Integer.MIN_VALUE)
    RaftNodeBuilderCustomizer raftNodeRecovery(RecoveryProperties properties) {
        return properties::applyTo;
    }
}
