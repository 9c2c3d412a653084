package io.reactorraft.spring.boot;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.jobs.LeaderOnlyProcessor;
import java.time.Duration;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/** Makes the application a member of a Raft group: a {@link RaftNode} that starts and stops with it. */
@AutoConfiguration
@Conditional(OnRaftEnabled.class)
@EnableConfigurationProperties({RaftProperties.class, RaftTuning.class, LeaderOnlyProperties.class})
public class RaftAutoConfiguration {

    /** Knows the types of the node's commands and results, so that {@code RaftNode<Long, Long>} can be injected. */
    @Bean
    static NodeTypes raftNodeTypes() {
        return new NodeTypes();
    }

    @Bean
    static LeaderOnlyProcessor raftLeaderOnlyProcessor() {
        return new LeaderOnlyProcessor();
    }

    @Bean
    static DestructionOrder raftDestructionOrder(ConfigurableListableBeanFactory beans) {
        return new DestructionOrder(beans);
    }

    /** The bean has a full name, because Spring would give the short one to a class {@code RaftConfig} of the application. */
    @Bean("io.reactorraft.RaftConfig")
    @ConditionalOnMissingBean
    static RaftConfig raftNodeConfig(
            ConfigurableEnvironment environment,
            ObjectProvider<PropertySourcesPlaceholderConfigurer> files,
            ObjectProvider<RaftTuning> tuning) {
        return NodeConfig.isTuned(environment, files) ? NodeConfig.of(tuning.getObject()) : RaftConfig.defaults();
    }

    /** The node. {@link LastStop} ends it, not the container's guess at a method of that name. */
    @Bean(name = NodeTypes.NODE, destroyMethod = "")
    @ConditionalOnMissingBean(RaftNode.class)
    RaftNode<?, ?> raftNode(
            RaftProperties properties,
            RaftConfig config,
            ObjectProvider<StateMachine<?, ?>> stateMachine,
            ObjectProvider<RaftNodeBuilderCustomizer> customizers,
            InjectedNode injected,
            Environment environment) {
        NodePlace place = NodePlace.of(properties, environment, () -> NodePlace.hostName(System.getenv()));
        return injected.of(new NodeAssembly(properties, place)
                .build(
                        config,
                        stateMachine.getIfAvailable(),
                        builder -> customizers.orderedStream().forEach(customizer -> customizer.customize(builder))));
    }

    @Bean
    InjectedNode raftInjectedNode(LeadershipStreams streams, EarlyStart early) {
        return new InjectedNode(streams, early);
    }

    @Bean
    EarlyStart raftEarlyStart(ObjectProvider<NodeRunner> runner) {
        return new EarlyStart(SingletonSupplier.of(runner::getObject));
    }

    @Bean
    LeadershipStreams raftLeadershipStreams() {
        return new LeadershipStreams();
    }

    /** What the application has beans for is used instead of what is found on the class path. */
    @Bean
    @Order(Integer.MIN_VALUE)
    RaftNodeBuilderCustomizer raftNodeParts(
            ObjectProvider<Transport> transport,
            ObjectProvider<LogStore> log,
            ObjectProvider<SnapshotStore> snapshots,
            ObjectProvider<RaftMetrics> metrics,
            ObjectProvider<Tracing> tracing) {
        return builder -> {
            transport.ifAvailable(builder::transport);
            log.ifAvailable(builder::logStore);
            snapshots.ifAvailable(builder::snapshotStore);
            metrics.ifAvailable(builder::metrics);
            tracing.ifAvailable(builder::tracing);
        };
    }

    @Bean
    @ConditionalOnMissingBean
    RaftLeadership raftLeadership(RaftNode<?, ?> node) {
        return RaftLeadership.of(node);
    }

    @Bean
    LeadershipEvents raftLeadershipEvents(
            RaftLeadership leadership, LeadershipStreams streams, ApplicationEventPublisher events) {
        return new LeadershipEvents(leadership, streams, events);
    }

    @Bean
    Shutdown raftShutdown(ConfigurableApplicationContext context, RaftConfig config) {
        return new Shutdown(context::isClosed, config.stopGrace());
    }

    @Bean
    Instance raftInstance(RaftNode<?, ?> node, Environment environment, ConfigurableListableBeanFactory beans) {
        return new Instance(Form.of(environment, beans), node::id);
    }

    @Bean
    NodeRunner raftNodeRunner(
            RaftNode<?, ?> node,
            RaftProperties properties,
            RaftConfig config,
            Shutdown shutdown,
            ApplicationContext application) {
        boolean keepsAlive = application.getEnvironment().getProperty("spring.main.keep-alive", Boolean.class, true);
        NodeRunner.Timeouts timeouts =
                new NodeRunner.Timeouts(properties.startTimeout(), config.stopGrace(), keepsAlive);
        return new NodeRunner(node, timeouts, shutdown, new NodeEnding(application, properties, System::exit));
    }

    @Bean
    @Lazy(false)
    LastStop raftLastStop(NodeRunner runner, DestructionOrder others, Shutdown shutdown) {
        return new LastStop(runner, others, shutdown);
    }

    @Bean
    NodeReadiness raftNodeReadiness(NodeRunner runner, ConfigurableListableBeanFactory beans) {
        return new NodeReadiness(runner, beans);
    }

    @Bean
    NodeLifecycle raftNodeLifecycle(
            RaftNode<?, ?> node, NodeRunner runner, Shutdown shutdown, Leaving leaving, ApplicationContext context) {
        return new NodeLifecycle(node, runner, shutdown, leaving, !NodeReadiness.waitsIn(context));
    }

    @Bean
    Leaving raftNodeLeaving(
            LeaderOnlyProcessor leaderOnly,
            LeadershipStreams streams,
            List<LeadershipEvents> events,
            LeaderOnlyProperties properties,
            RaftConfig config) {
        Duration limit = properties.stopTimeout();
        Duration lastLimit = limit.compareTo(config.stopGrace()) < 0 ? limit : config.stopGrace();
        return new Leaving(leaderOnly.guards(), streams, events, limit, lastLimit);
    }
}
