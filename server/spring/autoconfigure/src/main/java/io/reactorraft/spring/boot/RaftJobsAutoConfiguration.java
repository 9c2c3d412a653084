package io.reactorraft.spring.boot;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.internal.placement.LeaderMoves;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.client.ApplicationLeadership;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.form.OnJobMemory;
import io.reactorraft.spring.boot.internal.form.Runner;
import io.reactorraft.spring.boot.internal.jobs.RecordableJobs;
import io.reactorraft.spring.boot.internal.jobs.RememberedJobs;
import io.reactorraft.spring.boot.internal.jobs.RunningJobs;
import io.reactorraft.spring.boot.internal.jobs.SchedulingTakeover;
import io.reactorraft.spring.boot.internal.leader.LeaderGuards;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProperties;
import io.reactorraft.spring.boot.internal.lifecycle.PlacementLifecycle;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import io.reactorraft.spring.boot.internal.runs.Interruptions;
import java.time.Duration;
import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.TaskScheduler;

/** Has the group remember the scheduled {@code @LeaderOnly} methods, and has the node wait for running methods. */
@AutoConfiguration(after = {RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class})
@ConditionalOnBean(Instance.class)
@Import(JobBeans.class)
public class RaftJobsAutoConfiguration {

    /** With fixed members, only a handover for a priority calls these hooks. */
    @Bean
    @Lazy(false)
    @ConditionalOnBean(NodeRunner.class)
    SmartInitializingSingleton raftLeaderOnlyHooks(
            RaftNode<?, ?> node, LeaderOnlyProcessor leaderOnly, LeaderOnlyProperties properties) {
        LeaderGuards guards = leaderOnly.guards();
        Duration limit = properties.stopTimeout();
        return () -> {
            node.beforeHandover(over -> guards.drainGroupCalls(over, limit));
            node.aroundPriorityHandover(guards::whenNoGroupCallRuns);
            node.selfManaged().ifPresent(group -> group.onMembershipEnd(() -> guards.awaitLostCalls(limit)));
        };
    }

    /** One-time tasks need it without the memory, too. */
    @Bean
    static SchedulingTakeover raftSchedulingTakeover() {
        return new SchedulingTakeover();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean({Instance.class, Coordination.class})
    static class PlacementConfiguration {

        /** An instance without jobs needs it, too: it may lead instances that have some. */
        @Bean
        @Lazy(false)
        PlacementLifecycle raftJobPlacement(
                ListableBeanFactory beans, Instance instance, LeaderOnlyProcessor leaderOnly) {
            return new PlacementLifecycle(() -> moves(beans, instance)
                    .flatMap(moves -> Optional.ofNullable(
                                    beans.getBeanProvider(Coordination.class).getIfUnique())
                            .map(group -> leaderOnly.guards().placement().run(group, instance::id, moves))));
        }

        private static Optional<LeaderMoves> moves(ListableBeanFactory beans, Instance instance) {
            if (instance.form() == Form.STANDALONE || Form.hasTestNode(beans)) {
                return Optional.empty();
            }
            if (instance.form() == Form.SERVERS) {
                return Optional.of(
                        beans.getBean(RaftLeadership.class) instanceof ApplicationLeadership leadership
                                ? leadership.moves(beans.getBean(Coordination.class))
                                : LeaderMoves.NONE);
            }
            RaftNode<?, ?> node = beans.getBeanProvider(RaftNode.class).getIfUnique();
            return node != null && RaftCoordinationAutoConfiguration.hasThePart(node)
                    ? Optional.of(LeaderMoves.of(node))
                    : Optional.empty();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean({Instance.class, Coordination.class})
    @Conditional(OnJobMemory.class)
    static class MemoryConfiguration {

        @Bean
        @Lazy(false)
        RecordableJobs raftRecordableJobs(ListableBeanFactory beans, LeaderOnlyProcessor leaderOnly) {
            return new RecordableJobs(beans, leaderOnly);
        }

        /** Lazy, because only an application with {@code @EnableScheduling} and such a method needs it. */
        @Bean(LeaderOnlyProcessor.MEMORY)
        @Lazy
        RememberedJobs raftRememberedJobs(
                Instance instance, LeaderOnlyProcessor leaderOnly, ListableBeanFactory beans) {
            return new RememberedJobs(
                    beans.getBean(RunningJobs.class),
                    leaderOnly.guards(),
                    instance.form() == Form.FIXED,
                    Interruptions.of(
                            beans.getBeansOfType(TaskScheduler.class).values().stream(),
                            beans.getBean(Shutdown.class)::hasBegun,
                            beans.getBean(Runner.class)::isPastItsPhase));
        }
    }
}
