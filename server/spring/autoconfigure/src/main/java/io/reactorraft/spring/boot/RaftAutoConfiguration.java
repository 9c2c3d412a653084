package io.reactorraft.spring.boot;

import io.reactorraft.Discovery;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.database.ApplicationStore;
import io.reactorraft.spring.boot.internal.database.DatabaseProperties;
import io.reactorraft.spring.boot.internal.database.Migrations;
import io.reactorraft.spring.boot.internal.discovery.DiscoveredNode;
import io.reactorraft.spring.boot.internal.discovery.DiscoveryProperties;
import io.reactorraft.spring.boot.internal.discovery.GroupEvents;
import io.reactorraft.spring.boot.internal.discovery.GroupOutlook;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.form.KeepAlive;
import io.reactorraft.spring.boot.internal.form.OnForm;
import io.reactorraft.spring.boot.internal.form.OnRaftEnabled;
import io.reactorraft.spring.boot.internal.form.TestWithoutGroup;
import io.reactorraft.spring.boot.internal.host.OrderedEvents;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipStreams;
import io.reactorraft.spring.boot.internal.lifecycle.Leaving;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import io.reactorraft.spring.boot.internal.node.DifferingInstance;
import io.reactorraft.spring.boot.internal.node.EarlyStart;
import io.reactorraft.spring.boot.internal.node.FirstDecisions;
import io.reactorraft.spring.boot.internal.node.InjectedNode;
import io.reactorraft.spring.boot.internal.node.NodeAssembly;
import io.reactorraft.spring.boot.internal.node.NodeEnding;
import io.reactorraft.spring.boot.internal.node.NodeLifecycle;
import io.reactorraft.spring.boot.internal.node.NodeParts;
import io.reactorraft.spring.boot.internal.node.NodeReadiness;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import io.reactorraft.spring.boot.internal.node.NodeTypes;
import io.reactorraft.spring.boot.internal.node.OutcomeProperties;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;

/** Makes the application a member of a Raft group: a {@link RaftNode} that starts and stops with it. */
@AutoConfiguration
@Conditional({OnRaftEnabled.class, OnForm.Node.class})
@Import(ApplicationBeans.class)
@EnableConfigurationProperties({DiscoveryProperties.class, DatabaseProperties.class})
public class RaftAutoConfiguration {

    /** Knows the types of the node's commands and results, so that {@code RaftNode<Long, Long>} can be injected. */
    @Bean
    static NodeTypes raftNodeTypes() {
        return new NodeTypes();
    }

    /** The node. {@code NodeShutdown} ends it, not the container's guess at a method of that name. */
    @Bean(name = NodeTypes.NODE, destroyMethod = "")
    @ConditionalOnMissingBean(RaftNode.class)
    RaftNode<?, ?> raftNode(
            RaftProperties properties,
            RaftConfig config,
            ObjectProvider<StateMachine<?, ?>> stateMachine,
            InjectedNode.Factory injected,
            ConfigurableListableBeanFactory beans,
            Environment environment) {
        NodeAssembly assembly = new NodeAssembly(properties, environment);
        RaftNodeBuilder<?, ?> builder = switch (Form.of(environment, beans)) {
            case FIXED -> assembly.withFixedMembers(stateMachine.getIfAvailable());
            case DISCOVERY ->
                assembly.withDiscovery(
                        discovered(beans, environment, stateMachine),
                        TestWithoutGroup.hasOwnRecords(beans, environment));
            case STANDALONE -> assembly.standalone(stateMachine.getIfAvailable(), TestWithoutGroup.isTest(beans));
            case SERVERS, HOST -> throw new AssertionError("this form has no node");
        };
        return injected.of(assembly.build(
                builder.config(OutcomeProperties.applyTo(config, environment)),
                beans.getBeanProvider(RaftNodeBuilderCustomizer.class)
                        .orderedStream()
                        .toList()));
    }

    private static RaftNodeBuilder<?, ?> discovered(
            ConfigurableListableBeanFactory beans,
            Environment environment,
            ObjectProvider<StateMachine<?, ?>> stateMachine) {
        for (String own : beans.getBeanNamesForType(Discovery.class, false, false)) {
            beans.registerDependentBean(own, NodeTypes.NODE); // it may have a store, which the node needs to its end
        }
        return new DiscoveredNode(beans, environment).builder(stateMachine.getIfAvailable());
    }

    @Bean(ApplicationStore.BEAN)
    ApplicationStore raftApplicationStore(ConfigurableListableBeanFactory beans, Environment environment) {
        return new ApplicationStore(beans, environment);
    }

    /** An application on Spring Boot 4 that lacks the last annotation has no migrations either. */
    @Bean(Migrations.BEAN)
    @Lazy
    @DependsOnDatabaseInitialization
    Migrations raftMigrations() {
        return new Migrations();
    }

    @Bean
    InjectedNode.Factory raftInjectedNode(LeadershipStreams streams, EarlyStart early) {
        return new InjectedNode.Factory(streams, early);
    }

    @Bean
    EarlyStart raftEarlyStart(ObjectProvider<NodeRunner> runner, ApplicationStore store) {
        return new EarlyStart(runner::getObject, store::prepare);
    }

    @Bean
    @Order(Integer.MIN_VALUE)
    RaftNodeBuilderCustomizer raftNodeParts(ConfigurableListableBeanFactory beans, Environment environment) {
        return new NodeParts(beans, Form.of(environment, beans));
    }

    @Bean
    @ConditionalOnMissingBean
    RaftLeadership raftLeadership(RaftNode<?, ?> node) {
        return RaftLeadership.of(node);
    }

    @Bean
    GroupEvents raftGroupEvents(RaftNode<?, ?> node, ApplicationContext context) {
        return new GroupEvents(node, new OrderedEvents(context));
    }

    @Bean
    Instance raftInstance(RaftNode<?, ?> node, Environment environment, ConfigurableListableBeanFactory beans) {
        return new Instance(Form.of(environment, beans), node::id);
    }

    @Bean
    @Primary
    NodeRunner raftNodeRunner(
            RaftNode<?, ?> node,
            RaftProperties properties,
            RaftConfig config,
            Shutdown shutdown,
            ApplicationContext application) {
        boolean keepsAlive = KeepAlive.isWanted(application.getEnvironment());
        NodeRunner.Timeouts timeouts =
                new NodeRunner.Timeouts(properties.startTimeout(), config.stopGrace(), keepsAlive);
        GroupOutlook outlook = node.selfManaged()
                .map(group -> new GroupOutlook(
                        application.getBean(DiscoveryProperties.class).settle(), System::nanoTime))
                .orElse(null);
        return new NodeRunner(node, timeouts, shutdown, outlook, new NodeEnding(application, properties, System::exit));
    }

    @Bean
    FirstDecisions raftFirstDecisions(RaftNode<?, ?> node, Leaving leaving) {
        return new FirstDecisions(node, leaving);
    }

    @Bean
    NodeReadiness raftNodeReadiness(
            NodeRunner runner, FirstDecisions decisions, ConfigurableApplicationContext context) {
        return new NodeReadiness(runner, decisions, context);
    }

    @Bean
    DifferingInstance raftDifferingInstance(RaftNode<?, ?> node, Shutdown shutdown, ApplicationContext context) {
        return new DifferingInstance(() -> List.of(node), Flux.defer(node::statuses), shutdown, context);
    }

    @Bean
    NodeLifecycle raftNodeLifecycle(
            RaftNode<?, ?> node,
            NodeRunner runner,
            Shutdown shutdown,
            Leaving leaving,
            FirstDecisions decisions,
            ApplicationContext context) {
        return new NodeLifecycle(node, runner, shutdown, leaving, decisions, !NodeReadiness.waitsIn(context));
    }
}
