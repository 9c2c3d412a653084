package io.reactorraft.spring.test;

import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.testkit.TestRaft;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ClassUtils;

/** The beans of {@link AutoConfigureTestRaft}. The starter then makes no node of its own, and starts and stops this one. */
@AutoConfiguration(before = RaftAutoConfiguration.class)
public class TestRaftAutoConfiguration {
    /**
     * Another name than that of the starter, which an application may have given to a node of its own. The starter makes no client of
     * servers if it finds a bean of this name.
     */
    private static final String NODE = "testRaftNode";

    private static final String COORDINATION = "io.reactorraft.coordination.Coordination";
    private static final String COORDINATION_START = "raftCoordinationStart";

    /** Removes the application's own definition of a node, where it has one. */
    @Bean
    static OnlyNode onlyTestRaftNode() {
        return new OnlyNode(NODE);
    }

    /** No instance dies in a test, and the heartbeats of a coordination that nobody uses would take the failures that the test orders. */
    @Bean
    static BeanFactoryPostProcessor testRaftCoordinationOnDemand() {
        return beans -> {
            if (beans instanceof BeanDefinitionRegistry registry
                    && registry.containsBeanDefinition(COORDINATION_START)) {
                registry.removeBeanDefinition(COORDINATION_START);
            }
        };
    }

    /** The container closes it, after the starter has stopped the node. */
    @Bean
    TestRaft testRaft() {
        TestRaft raft = new TestRaft();
        if (ClassUtils.isPresent(COORDINATION, getClass().getClassLoader())) {
            CoordinationPart.addTo(raft);
        }
        return raft;
    }

    /** A class of its own, as an application may have excluded the library. */
    private static final class CoordinationPart {
        static void addTo(TestRaft raft) {
            raft.part("coordination", Coordination::state);
        }
    }

    /** The starter gives it the types of its state machine. */
    @Bean(name = NODE, destroyMethod = "")
    RaftNode<?, ?> raftNode(TestRaft raft, ObjectProvider<StateMachine<?, ?>> stateMachine) {
        StateMachine<?, ?> machine = stateMachine.getIfAvailable();
        return machine == null ? raft.node() : raft.node(machine);
    }
}
