package io.reactorraft.spring.boot;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.reactorraft.RaftConfig;
import io.reactorraft.StateMachine;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RaftClientBuilder;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.client.ApplicationLeadership;
import io.reactorraft.spring.boot.internal.client.ClientAssembly;
import io.reactorraft.spring.boot.internal.client.ClientLifecycle;
import io.reactorraft.spring.boot.internal.client.ClientMeters;
import io.reactorraft.spring.boot.internal.client.ClientProperties;
import io.reactorraft.spring.boot.internal.client.ClientRunner;
import io.reactorraft.spring.boot.internal.form.BundleManagers;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.form.KeepAlive;
import io.reactorraft.spring.boot.internal.form.OnForm;
import io.reactorraft.spring.boot.internal.form.OnRaftEnabled;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipStreams;
import io.reactorraft.spring.boot.internal.lifecycle.Leaving;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import io.reactorraft.spring.boot.internal.node.EarlyStart;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;

/** Makes the application a client of {@code raft-server}, if {@code reactor-raft.servers} is set. It has no node then. */
@AutoConfiguration(after = RaftAutoConfiguration.class, before = RaftCoordinationAutoConfiguration.class)
@Conditional({OnRaftEnabled.class, OnForm.Servers.class})
public class RaftClientAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass("io.reactorraft.client.RaftClient")
    static class WithoutTheLibrary {
        @Bean
        static BeanFactoryPostProcessor raftClientIsMissing() {
            return beans -> {
                throw InvalidRaftPropertyException.of(
                        Form.SERVERS_PROPERTY,
                        "needs the library reactor-raft-client, which is not on the class path",
                        "Depend on reactor-raft-spring-boot-starter-client instead of reactor-raft-spring-boot-starter.");
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RaftClient.class)
    @Import(ApplicationBeans.class)
    @EnableConfigurationProperties(ClientProperties.class)
    static class Client {

        @Bean
        ClientAssembly raftClientAssembly(
                ClientProperties properties, Environment environment, ListableBeanFactory beans) {
            String[] machines = beans.getBeanNamesForType(StateMachine.class, true, false);
            if (machines.length > 0) {
                throw InvalidRaftPropertyException.of(
                        Form.SERVERS_PROPERTY,
                        "a client has no node, so nobody would replicate the state machine '" + machines[0] + "'",
                        "Keep that state in the shared map or in the servers' keys, or embed a node instead.");
            }
            return new ClientAssembly(properties, environment);
        }

        /** {@code NodeShutdown} closes it, not the container's guess at a method of that name. */
        @Bean(destroyMethod = "")
        @ConditionalOnMissingBean
        RaftClient raftClient(
                ClientAssembly assembly,
                RaftProperties properties,
                RaftConfig config,
                ObjectProvider<SslBundles> bundles) {
            RaftClientBuilder builder = assembly.builder();
            assembly.checked(
                    "reactor-raft.tuning.request-timeout", () -> builder.requestTimeout(config.requestTimeout()));
            String id = properties.id();
            if (id != null && !id.isBlank()) {
                assembly.checked("reactor-raft.id", () -> builder.id(id.strip()));
            }
            String bundle = BundleManagers.name(properties);
            if (bundle != null) {
                builder.tls(BundleManagers.ofClient(bundles.getObject(), bundle));
            }
            return builder.build();
        }

        @Bean
        @Primary
        ClientRunner raftClientRunner(RaftClient client, RaftConfig config, Environment environment) {
            return new ClientRunner(client, config.stopGrace(), KeepAlive.isWanted(environment));
        }

        @Bean
        Instance raftInstance(RaftClient client) {
            return new Instance(Form.SERVERS, client::id);
        }

        /** A client connects by itself when a bean waits for it. */
        @Bean
        EarlyStart raftEarlyStart() {
            return EarlyStart.neverNeeded();
        }

        @Bean
        @Lazy
        @ConditionalOnMissingBean
        Coordination raftCoordination(RaftClient client) {
            return client.coordination();
        }

        @Bean
        @ConditionalOnMissingBean(RaftLeadership.class)
        ApplicationLeadership raftLeadership(
                ObjectProvider<Coordination> coordination,
                RaftClient client,
                RaftProperties properties,
                LeadershipStreams streams) {
            return new ApplicationLeadership(
                    () -> coordination.getObject().leadership(ApplicationLeadership.NAME),
                    properties.groupId(),
                    client.id(),
                    streams);
        }

        @Bean
        ClientLifecycle raftClientLifecycle(
                ClientRunner runner,
                ObjectProvider<ApplicationLeadership> leadership,
                Shutdown shutdown,
                Leaving leaving) {
            return new ClientLifecycle(runner, leadership.getIfAvailable(), shutdown, leaving);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({RaftClient.class, MeterBinder.class})
    static class Meters {
        @Bean
        MeterBinder raftClientMeters(RaftClient client, RaftLeadership leadership, RaftProperties properties) {
            return new ClientMeters(client, leadership, properties.groupId());
        }
    }
}
