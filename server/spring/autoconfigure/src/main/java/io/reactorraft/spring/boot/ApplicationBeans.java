package io.reactorraft.spring.boot;

import io.reactorraft.RaftConfig;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.form.Runner;
import io.reactorraft.spring.boot.internal.host.OrderedEvents;
import io.reactorraft.spring.boot.internal.host.ReplacedDefaults;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProperties;
import io.reactorraft.spring.boot.internal.lifecycle.DestructionOrder;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipEvents;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipStreams;
import io.reactorraft.spring.boot.internal.lifecycle.Leaving;
import io.reactorraft.spring.boot.internal.lifecycle.NodeShutdown;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import io.reactorraft.spring.boot.internal.node.NodeConfig;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import io.reactorraft.spring.boot.internal.properties.RaftTuning;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.ConfigurableEnvironment;

/** The beans that an application has with a node and as a client of servers: leader-only work, events, and the order of a shutdown. */
@EnableConfigurationProperties({RaftProperties.class, RaftTuning.class, LeaderOnlyProperties.class})
@Import(WebBeans.class)
class ApplicationBeans {

    @Bean
    static ReplacedDefaults raftReplacedDefaults() {
        return new ReplacedDefaults();
    }

    @Bean
    static LeaderOnlyProcessor raftLeaderOnlyProcessor(ConfigurableListableBeanFactory beans) {
        return new LeaderOnlyProcessor(beans);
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
        return NodeConfig.isTuned(environment, files)
                ? NodeConfig.of(tuning.getObject(), Binder.get(environment))
                : RaftConfig.defaults();
    }

    @Bean
    LeadershipStreams raftLeadershipStreams() {
        return new LeadershipStreams();
    }

    @Bean
    LeadershipEvents raftLeadershipEvents(
            RaftLeadership leadership, LeadershipStreams streams, ApplicationContext context) {
        return new LeadershipEvents(leadership, streams, new OrderedEvents(context));
    }

    @Bean
    Shutdown raftShutdown(ConfigurableApplicationContext context, RaftConfig config) {
        return new Shutdown(context::isClosed, config.stopGrace());
    }

    @Bean
    @Lazy(false)
    NodeShutdown raftLastStop(
            Map<String, Runner> runners, DestructionOrder others, Shutdown shutdown, ApplicationContext context) {
        return new NodeShutdown(Runner.ownOf(runners, context), others, shutdown);
    }

    @Bean
    Leaving raftNodeLeaving(
            LeaderOnlyProcessor leaderOnly,
            LeadershipStreams streams,
            List<LeadershipEvents> events,
            LeaderOnlyProperties properties,
            Shutdown shutdown) {
        Duration limit = properties.stopTimeout();
        Duration lastLimit = limit.compareTo(shutdown.grace()) < 0 ? limit : shutdown.grace();
        return new Leaving(leaderOnly.guards(), streams, events, limit, lastLimit);
    }
}
