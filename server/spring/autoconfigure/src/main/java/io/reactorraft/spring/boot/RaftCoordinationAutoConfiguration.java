package io.reactorraft.spring.boot;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.jobs.JobLeadership;
import io.reactorraft.spring.boot.internal.jobs.NamedLeaderships;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.annotation.Order;

/** Offers locks, leaderships and a shared map, if the application has the library for them. */
@AutoConfiguration(after = RaftAutoConfiguration.class)
@ConditionalOnClass(Coordination.class)
@ConditionalOnBean(NodeRunner.class)
public class RaftCoordinationAutoConfiguration {

    /**
     * Adds the part also if the application has a {@link Coordination} of its own, since all members need the same parts. The state is no
     * bean: the node would take it for the state machine of the application.
     */
    @Bean
    @Order(Integer.MIN_VALUE)
    RaftNodeBuilderCustomizer raftCoordinationPart() {
        return builder -> builder.part("coordination", Coordination.state());
    }

    /**
     * Lazy, because a node that the application builds itself may lack the part, and the application starts all the same. The
     * runner is asked for first, since it explains a node that is a mock.
     */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    Coordination raftCoordination(NodeRunner runner, RaftNode<?, ?> node) {
        return Coordination.of(node);
    }

    /**
     * Makes the coordination of every member that has the part, even if no bean needs it. Only a coordination ends the sessions of dead
     * instances while its member leads, and shows its instance to the others.
     */
    @Bean
    @Lazy(false)
    SmartInitializingSingleton raftCoordinationStart(ObjectProvider<Coordination> coordinations, RaftNode<?, ?> node) {
        return () -> {
            if (hasThePart(node)) {
                coordinations.forEach(made -> {});
            }
        };
    }

    @SuppressWarnings("unchecked") // the library does not show the class of its state
    private static boolean hasThePart(RaftNode<?, ?> node) {
        try {
            node.part((Class<StateMachine<Object, Object>>) Coordination.state().getClass());
            return true;
        } catch (IllegalArgumentException missing) {
            return false;
        }
    }

    @Bean
    static CoordinationProcessor raftCoordinationProcessor(ObjectProvider<CoordinationCalls> calls) {
        return new CoordinationProcessor(calls);
    }

    /** The runner is made here, so that no other thread has to make it while the context is built. */
    @Bean
    CoordinationCalls raftCoordinationCalls(NodeRunner runner, EarlyStart early, Shutdown shutdown, RaftConfig config) {
        LockHolders holders = new LockHolders();
        shutdown.beforeNodeStops(() -> holders.awaitUnlocks(config.stopGrace()));
        return new CoordinationCalls(early, holders);
    }

    /** For methods with {@code @LeaderOnly("name")}. */
    @Bean
    NamedLeaderships raftNamedLeaderships(ObjectProvider<Coordination> coordination, RaftNode<?, ?> node) {
        return name -> new JobLeadership(name, coordination.getObject().leadership(name), node.id(), leads -> {});
    }
}
