package io.reactorraft.spring.boot;

import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import io.reactorraft.Role;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.form.OnRaftEnabled;
import io.reactorraft.spring.boot.internal.host.FallbackBean;
import io.reactorraft.spring.boot.internal.integration.GroupLockRegistry;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.NoneNestedConditions;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.integration.support.locks.LockRegistry;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * With {@code reactor-raft.enabled=false}, gives beans a leadership and a coordination that hold within this process. Both are lazy, so an
 * application that injects neither starts no thread. ShedLock and Spring Integration get such locks, too, unless the application has
 * shared locks from another library.
 */
@AutoConfiguration(
        after = {
            RaftShedLockAutoConfiguration.class,
            RaftLockRegistryAutoConfiguration.class,
            RaftJobsAutoConfiguration.class
        })
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@Conditional(RaftDisabledAutoConfiguration.OnRaftDisabled.class)
@Import({JobBeans.class, TableBeans.class})
public class RaftDisabledAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(RaftDisabledAutoConfiguration.class);

    @Bean
    @Lazy
    @ConditionalOnMissingBean
    RaftLeadership raftLeadershipOfThisProcess() {
        return new AlwaysLeading();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Coordination.class)
    @ConditionalOnMissingBean(Coordination.class)
    @Conditional(OnRaftDisabled.class)
    static class CoordinationConfiguration {

        @Bean
        @Lazy
        HiddenNode raftNodeOfThisProcess() {
            return new HiddenNode(RaftNode.standalone()
                    .part(RaftCoordinationAutoConfiguration.PART, Coordination.state())
                    .build());
        }

        @Bean
        @Lazy
        Coordination raftCoordinationOfThisProcess(HiddenNode hidden) {
            LOG.warn(
                    "reactor-raft.enabled is false, so locks, leaderships, tables and the map hold within this process only");
            Coordination coordination = Coordination.of(hidden.node());
            Mono<Void> start = hidden.node().start().then(hidden.node().ready());
            if (Schedulers.isInNonBlockingThread()) { // a lazy bean is made by the thread that asks for it first
                start.subscribe(nothing -> {}, error -> LOG.error("The locks of this process cannot start", error));
            } else {
                start.block();
            }
            return coordination;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Coordination.class, ExtensibleLockProvider.class})
    @Conditional(OnRaftDisabled.class)
    static class ShedLockConfiguration {
        @Bean
        static FallbackBean raftLockProviderFallbackOfThisProcess() {
            return RaftLockProvider.asFallback("raftLockProviderOfThisProcess");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Coordination.class, LockRegistry.class})
    @Conditional(OnRaftDisabled.class)
    static class IntegrationConfiguration {
        @Bean
        static FallbackBean raftLockRegistryFallbackOfThisProcess() {
            return GroupLockRegistry.asFallback("raftLockRegistryOfThisProcess");
        }
    }

    /** No bean of the type {@code RaftNode}: the application was promised that there is none. */
    record HiddenNode(RaftNode<?, ?> node) implements DisposableBean {
        @Override
        public void destroy() {
            node.stop().block();
        }
    }

    /** A leadership that is always held, because {@code @LeaderOnly} methods run on every instance. */
    private static final class AlwaysLeading implements RaftLeadership, DisposableBean {
        private static final Leadership LEADING = new Leadership("default", 1, Role.LEADER, "this-process");

        private final Sinks.Empty<Void> destroyed = Sinks.empty();

        @Override
        public Leadership current() {
            return LEADING;
        }

        @Override
        public Flux<Leadership> changes() {
            return Flux.just(LEADING).concatWith(destroyed.asMono().cast(Leadership.class));
        }

        @Override
        public void destroy() {
            destroyed.tryEmitEmpty();
        }
    }

    static final class OnRaftDisabled extends NoneNestedConditions {
        OnRaftDisabled() {
            super(ConfigurationPhase.PARSE_CONFIGURATION);
        }

        @Conditional(OnRaftEnabled.class)
        static final class Enabled {}
    }
}
