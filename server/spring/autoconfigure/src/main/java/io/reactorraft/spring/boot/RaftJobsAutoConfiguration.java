package io.reactorraft.spring.boot;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.jobs.JobListener;
import io.reactorraft.spring.boot.internal.jobs.LeaderGuards;
import io.reactorraft.spring.boot.internal.jobs.LeaderOnlyProcessor;
import io.reactorraft.spring.boot.internal.jobs.RememberedJobs;
import io.reactorraft.spring.boot.internal.jobs.SchedulingTakeover;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import reactor.core.publisher.Mono;

/** Has the group remember the scheduled {@code @LeaderOnly} methods, and has the node wait for running methods. */
@AutoConfiguration(after = {RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class})
@ConditionalOnBean(Instance.class)
@EnableConfigurationProperties(JobProperties.class)
public class RaftJobsAutoConfiguration {

    /** Only a group that manages itself calls these hooks. */
    @Bean
    @Lazy(false)
    @ConditionalOnBean(NodeRunner.class)
    SmartInitializingSingleton raftLeaderOnlyHooks(
            RaftNode<?, ?> node, LeaderOnlyProcessor leaderOnly, LeaderOnlyProperties properties) {
        LeaderGuards guards = leaderOnly.guards();
        Duration limit = properties.stopTimeout();
        return () -> {
            node.beforeHandover(over -> guards.drainGroupCalls(over, limit));
            node.selfManaged().ifPresent(group -> group.onMembershipEnd(() -> guards.awaitLostCalls(limit)));
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Coordination.class)
    @ConditionalOnBean({Instance.class, Coordination.class})
    @Conditional(OnJobMemory.class)
    static class MemoryConfiguration {

        @Bean
        static SchedulingTakeover raftSchedulingTakeover() {
            return new SchedulingTakeover();
        }

        /** Lazy, because only an application with {@code @EnableScheduling} and such a method needs it. */
        @Bean
        @Lazy
        RememberedJobs raftRememberedJobs(
                Coordination coordination,
                RaftLeadership leadership,
                Instance instance,
                LeaderOnlyProcessor leaderOnly,
                ObjectProvider<RaftNode<?, ?>> node,
                ObjectProvider<JobListener> listeners) {
            Mono<Boolean> remembers = Mono.defer(() -> coordination.admin().remembersJobs());
            RaftNode<?, ?> member = node.getIfUnique();
            return new RememberedJobs(
                    coordination,
                    leadership,
                    leaderOnly.guards(),
                    member == null
                            ? remembers
                            : lacksThePart(member).flatMap(lacks -> lacks ? Mono.just(false) : remembers),
                    instance.form() == Form.FIXED,
                    listeners.orderedStream().toList());
        }

        /** While members lack the part, the coordination can answer nothing. The read keeps a replica that is behind from saying so. */
        private static Mono<Boolean> lacksThePart(RaftNode<?, ?> node) {
            return Mono.defer(
                    () -> isHeldUp(node) ? node.read(() -> true).map(caughtUp -> isHeldUp(node)) : Mono.just(false));
        }

        private static boolean isHeldUp(RaftNode<?, ?> node) {
            return node.status().parts().stream()
                    .anyMatch(part -> part.name().equals(RaftCoordinationAutoConfiguration.PART)
                            && part.version() == 0
                            && !part.heldUpBy().isEmpty());
        }
    }
}
