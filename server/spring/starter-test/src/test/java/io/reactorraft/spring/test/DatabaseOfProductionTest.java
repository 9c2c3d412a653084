package io.reactorraft.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.testkit.TestRaft;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;

/** The node in memory needs neither the database of production nor a library for it. */
@SpringBootTest(properties = "reactor-raft.discovery.database=true")
@AutoConfigureTestRaft
@Tag("slow")
class DatabaseOfProductionTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void theTestDecidesWhoLeads(@Autowired TestRaft raft, @Autowired RaftLeadership leadership) {
        assertThat(leadership.isLeader()).isTrue();
        raft.loseLeadership();
        assertThat(leadership.isLeader()).isFalse();
    }
}
