package io.reactorraft.spring.boot;

import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.leader.NamedLeaderships;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import io.reactorraft.spring.boot.internal.locks.CoordinationCalls;
import io.reactorraft.spring.boot.internal.locks.CoordinationProcessor;
import io.reactorraft.spring.boot.internal.locks.CoordinationProperties;
import io.reactorraft.spring.boot.internal.locks.LockHolders;
import io.reactorraft.spring.boot.internal.locks.LockWaits;
import io.reactorraft.spring.boot.internal.node.EarlyStart;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.annotation.Order;

/**
 * Offers locks, leaderships, tables and a shared map. No property removes their part, and it does not depend on the application's jobs, because a
 * member without the part could not apply the log of a group that has ever had it.
 */
@AutoConfiguration(after = RaftAutoConfiguration.class)
@ConditionalOnBean(Instance.class)
@Import(TableBeans.class)
@EnableConfigurationProperties(CoordinationProperties.class)
public class RaftCoordinationAutoConfiguration {
    static final String PART = "coordination";

    /**
     * Adds the part also if the application has a {@link Coordination} of its own, since all members need the same parts. The state is no
     * bean: the node would take it for the state machine of the application.
     */
    @Bean
    @Order(Integer.MIN_VALUE)
    @ConditionalOnBean(NodeRunner.class)
    RaftNodeBuilderCustomizer raftCoordinationPart() {
        return builder -> builder.part(PART, Coordination.state());
    }

    /**
     * Lazy, because a node that the application builds itself may lack the part, and the application starts all the same. The
     * runner is asked for first, since it explains a node that is a mock.
     */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    @ConditionalOnBean(NodeRunner.class)
    Coordination raftCoordination(NodeRunner runner, RaftNode<?, ?> node, CoordinationProperties properties) {
        if (!hasThePart(node)) {
            throw new IllegalStateException(
                    "The application's own RaftNode has no coordination part, which locks, named leaderships and"
                            + " recorded jobs need. Call part(\"coordination\", Coordination.state()) on its builder. If only scheduled"
                            + " @LeaderOnly methods need the part, and their firings may be lost or run twice, set remember = false on them");
        }
        return Coordination.of(node, properties.sessionTime());
    }

    /**
     * Makes the coordination of every member that has the part, even if no bean needs it. Only a coordination ends the sessions of dead
     * instances while its member leads, and shows its instance to the others.
     */
    @Bean
    @Lazy(false)
    @ConditionalOnBean(NodeRunner.class)
    SmartInitializingSingleton raftCoordinationStart(ObjectProvider<Coordination> coordinations, RaftNode<?, ?> node) {
        return () -> {
            if (hasThePart(node)) {
                coordinations.forEach(made -> {});
            }
        };
    }

    @SuppressWarnings("unchecked") // the library does not show the class of its state
    static boolean hasThePart(RaftNode<?, ?> node) {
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
    CoordinationCalls raftCoordinationCalls(ObjectProvider<NodeRunner> runner, EarlyStart early, Shutdown shutdown) {
        runner.ifAvailable(made -> {});
        LockHolders holders = new LockHolders();
        shutdown.beforeNodeStops(() -> holders.awaitUnlocks(shutdown.grace()));
        return new CoordinationCalls(early, holders, new LockWaits());
    }

    /** For methods with {@code @LeaderOnly("name")}. */
    @Bean
    NamedLeaderships raftNamedLeaderships(ObjectProvider<Coordination> coordination, Instance instance) {
        return new NamedLeaderships(name -> coordination.getObject().leadership(name), instance::id);
    }
}
