package io.reactorraft.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.testkit.TestRaft;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An application that builds its node itself, and has no state machine. */
@SpringBootTest
@AutoConfigureTestRaft
class OwnNodeTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        RaftNode<Void, Void> raftNode() {
            return RaftNode.builder("own")
                    .members("own=localhost:7001")
                    .dataDir(Path.of("never-written"))
                    .build();
        }
    }

    @Test
    void theNodeInMemoryReplacesTheApplicationsOwnNode(@Autowired RaftNode<Void, Void> node, @Autowired TestRaft raft) {
        assertThat(node.id()).isEqualTo("n1");
        assertThat(node.status().leadership().leading()).isTrue();
        raft.moveLeadershipTo("n2");
        assertThat(node.status().leadership().leaderId()).isEqualTo("n2");
    }

    /** Its heartbeats would take the failures that a test orders. */
    @Test
    void aCoordinationThatNobodyUsesIsNotMade(@Autowired ConfigurableListableBeanFactory beans) {
        assertThat(beans.containsBeanDefinition("raftCoordination")).isTrue();
        assertThat(beans.containsSingleton("raftCoordination")).isFalse();
    }
}
