package io.reactorraft.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Mono;

/** The node in memory takes the place of the servers that the application has in production. */
@SpringBootTest(properties = "reactor-raft.servers=servers.invalid:9001")
@AutoConfigureTestRaft
class ClientOfServersTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void theTestDecidesWhoLeads(
            @Autowired TestRaft raft, @Autowired RaftLeadership leadership, @Autowired Coordination coordination) {
        assertThat(coordination.lock("stock").hold(Mono.just(7)).block(Duration.ofMinutes(1)))
                .isEqualTo(7);
        assertThat(leadership.isLeader()).isTrue();
        raft.loseLeadership();
        assertThat(leadership.isLeader()).isFalse();
    }
}
