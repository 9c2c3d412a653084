package io.reactorraft.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Session;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Mono;

/** An application with a state machine. Its own properties are for production, or switch its node off; the test sets none. */
@SpringBootTest(
        properties = {
            "reactor-raft.enabled=false",
            "reactor-raft.dns.service=orders.invalid",
            "reactor-raft.ssl.bundle=unknown"
        })
@AutoConfigureTestRaft
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AutoConfigureTestRaftTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @Autowired
    private TestRaft raft;

    @Autowired
    private RaftNode<Long, Long> node;

    @Autowired
    private RaftLeadership leadership;

    @Autowired
    private Coordination coordination;

    @Autowired
    private Invoices invoices;

    static class Invoices {
        @LeaderOnly("invoices")
        String send() {
            return "sent";
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        Invoices invoices() {
            return new Invoices();
        }

        @Bean
        Total total() {
            return new Total();
        }
    }

    @Test
    @Order(1)
    void theApplicationsNodeIsInTheHandsOfTheTest() {
        assertThat(leadership.isLeader()).isTrue();
        assertThat(node.propose(2L).map(Applied::result).block(SOON)).isEqualTo(2);
        raft.loseLeadership();
        raft.failNext(new RaftException.Overloaded("left over", Duration.ZERO));
        assertThat(leadership.isLeader()).isFalse();
    }

    @Test
    @Order(2)
    void theNextTestBeginsWithLeadershipAndWithoutFailures() {
        assertThat(leadership.isLeader()).isTrue();
        assertThat(node.propose(3L).map(Applied::result).block(SOON)).isEqualTo(5);
        raft.failNext(new RaftException.Overloaded("ordered", Duration.ZERO));
        assertThatExceptionOfType(RaftException.Overloaded.class)
                .isThrownBy(() -> node.propose(1L).block(SOON));
    }

    @Test
    @Order(3)
    @SuppressWarnings("JUnitMethodInvoked") // the test is run once more, in another situation
    void timeAdvancesForSessionsAndLocksStillWork() {
        Session<Long, Long> session = Objects.requireNonNull(node.session().block(SOON));
        locksWorkOnTheTestNode();
        raft.advanceTime(Duration.ofDays(30));
        assertThatExceptionOfType(RaftException.Rejected.class)
                .isThrownBy(() -> session.propose(1L).block(SOON));
        assertThat(leadership.isLeader()).isTrue();
        locksWorkOnTheTestNode();
    }

    @Test
    @Order(4)
    void theNextTestKeepsTheAdvancedTime() {
        assertThat(raft.now()).isAfter(Instant.now().plus(Duration.ofDays(29)));
        assertThat(node.status().alarms()).isEmpty();
    }

    @Test
    void jobsRunFromTheBeginning() {
        assertThat(invoices.send()).isEqualTo("sent");
    }

    @Test
    void locksWorkOnTheTestNode() {
        assertThat(coordination.lock("stock").hold(Mono.just("sold")).block(SOON))
                .isEqualTo("sold");
    }
}
