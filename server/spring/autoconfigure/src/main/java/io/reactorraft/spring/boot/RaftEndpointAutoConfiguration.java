package io.reactorraft.spring.boot;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.form.OnForm;
import io.reactorraft.spring.boot.internal.groups.HostRunner;
import io.reactorraft.spring.boot.internal.monitoring.EndpointAccess;
import io.reactorraft.spring.boot.internal.monitoring.HostEndpoint;
import io.reactorraft.spring.boot.internal.monitoring.RaftEndpoint;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/** Adds {@code /actuator/raft}, where the application exposes it. */
@AutoConfiguration(after = {RaftAutoConfiguration.class, RaftHostAutoConfiguration.class})
@ConditionalOnClass({WebEndpoint.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnAvailableEndpoint(endpoint = RaftEndpoint.class)
public class RaftEndpointAutoConfiguration {

    @Bean
    @ConditionalOnBean(HostRunner.class)
    @Conditional({OnForm.Host.class, EndpointAccess.ToRaft.class})
    HostEndpoint raftHostEndpoint(HostRunner runner, ApplicationContext context) {
        EndpointAccess access = EndpointAccess.ofRaft(context.getEnvironment());
        access.warnIfOpen(context, "fill the disk with backups");
        return new HostEndpoint(runner.host(), access, BackupProperties.of(context.getEnvironment()));
    }

    @Bean
    @ConditionalOnBean(RaftNode.class)
    @ConditionalOnMissingBean({RaftEndpoint.class, HostEndpoint.class})
    @Conditional(EndpointAccess.ToRaft.class)
    RaftEndpoint raftEndpoint(RaftNode<?, ?> node, ObjectProvider<HostRunner> hosts, ApplicationContext context) {
        EndpointAccess access = EndpointAccess.ofRaft(context.getEnvironment());
        access.warnIfOpen(
                context,
                node.selfManaged().isPresent() ? "move the leadership and force a bootstrap" : "remove members");
        HostRunner runner = hosts.getIfAvailable();
        return new RaftEndpoint(
                node, runner == null ? null : runner.host(), access, BackupProperties.of(context.getEnvironment()));
    }
}
