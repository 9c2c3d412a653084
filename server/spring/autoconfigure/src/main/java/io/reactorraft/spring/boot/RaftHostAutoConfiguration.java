package io.reactorraft.spring.boot;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spring.boot.internal.form.Exclusions;
import io.reactorraft.spring.boot.internal.form.KeepAlive;
import io.reactorraft.spring.boot.internal.form.OnForm;
import io.reactorraft.spring.boot.internal.form.OnHostBean;
import io.reactorraft.spring.boot.internal.form.OnRaftEnabled;
import io.reactorraft.spring.boot.internal.form.Runner;
import io.reactorraft.spring.boot.internal.groups.HostLifecycle;
import io.reactorraft.spring.boot.internal.groups.HostMeters;
import io.reactorraft.spring.boot.internal.groups.HostRunner;
import io.reactorraft.spring.boot.internal.groups.NoLeaderOnly;
import io.reactorraft.spring.boot.internal.lifecycle.DestructionOrder;
import io.reactorraft.spring.boot.internal.lifecycle.NodeShutdown;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import io.reactorraft.spring.boot.internal.node.DifferingInstance;
import io.reactorraft.spring.boot.internal.node.NodeReadiness;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import java.time.Duration;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;

/** Gives the application's {@link RaftHost} bean the life cycle, health and meters that a node has. */
@AutoConfiguration(after = {RaftAutoConfiguration.class, RaftClientAutoConfiguration.class})
@Conditional({OnRaftEnabled.class, OnHostBean.class})
@Import({PropertyBeans.class, EventBeans.class})
public class RaftHostAutoConfiguration {

    @Bean
    HostRunner raftHostRunner(
            RaftHost host,
            RaftProperties properties,
            Shutdown shutdown,
            ObjectProvider<RaftMetrics> metrics,
            ObjectProvider<NodeRunner> ofApplication,
            Environment environment) {
        boolean hasOtherLog =
                ofApplication.stream().anyMatch(runner -> !host.nodes().containsValue(runner.node()));
        metrics.ifUnique(found -> host.useDefaultMetrics(hasOtherLog ? new HostMeters(found) : found));
        return new HostRunner(host, shutdown, properties.startTimeout(), KeepAlive.isWanted(environment));
    }

    @Bean(NodeReadiness.OF_HOST)
    HostLifecycle raftHostLifecycle(
            RaftHost host,
            HostRunner runner,
            ObjectProvider<NodeRunner> ofApplication,
            Shutdown shutdown,
            ApplicationContext context) {
        RaftNode<?, ?> node =
                ofApplication.stream().map(NodeRunner::node).findFirst().orElse(null);
        return new HostLifecycle(host, runner, node, shutdown.grace(), NodeReadiness.waitsIn(context));
    }

    @Bean
    DifferingInstance raftDifferingGroups(RaftHost host, Shutdown shutdown, ApplicationContext context) {
        // One timer costs less than a stream for each of a thousand nodes, which also come and go.
        return new DifferingInstance(
                () -> host.nodes().values(),
                Flux.interval(Duration.ofMillis(500)).onBackpressureDrop(),
                shutdown,
                context);
    }

    /** This bean and those below it exist already beside a node or a client. Equal names hide the beans of a parent context. */
    @Bean
    @Conditional(OnForm.Host.class)
    Shutdown raftShutdown(ConfigurableApplicationContext context) {
        return new Shutdown(context::isClosed, RaftConfig.defaults().stopGrace());
    }

    @Bean
    @Conditional(OnForm.Host.class)
    static DestructionOrder raftDestructionOrder(ConfigurableListableBeanFactory beans) {
        return new DestructionOrder(beans);
    }

    @Bean
    @Lazy(false)
    @Conditional(OnForm.Host.class)
    NodeShutdown raftLastStop(
            Map<String, Runner> runners, DestructionOrder others, Shutdown shutdown, ApplicationContext context) {
        return new NodeShutdown(Runner.ownOf(runners, context), others, shutdown);
    }

    @Bean
    @Conditional(OnForm.Host.class)
    static NoLeaderOnly raftNoLeaderOnly() {
        return new NoLeaderOnly();
    }

    /** If the property were ignored, an operator who has emptied the directories would silently begin empty groups. */
    @Bean
    @Conditional(OnForm.Host.class)
    static BeanFactoryPostProcessor raftNoRestore(Environment environment) {
        return beans -> {
            if (Exclusions.isSet(environment, BackupProperties.RESTORE)) {
                throw InvalidRaftPropertyException.of(
                        BackupProperties.RESTORE,
                        "is for the node of the whole application, and this application has only a RaftHost",
                        "Remove " + BackupProperties.RESTORE
                                + ", and call restore(file) on the builder of each group.");
            }
        };
    }
}
