package io.reactorraft.examples.hello;

import io.reactorraft.Leadership;
import io.reactorraft.spring.test.AutoConfigureTestRaft;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.test.StepVerifier;

/** The application runs with a group in memory, whose leader the test chooses. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@AutoConfigureTestRaft
class HelloLeadershipTest {

    @Test
    void showsWhoLeads(@Autowired TestRaft raft, @Value("${local.server.port}") int port) {
        WebClient.create("http://localhost:" + port)
                .get()
                .uri("/leadership")
                .retrieve()
                .bodyToFlux(Leadership.class)
                .map(seen -> String.valueOf(seen.leaderId()))
                .distinctUntilChanged()
                .as(StepVerifier::create)
                .expectNext("n1")
                .then(() -> raft.moveLeadershipTo("n2"))
                .thenConsumeWhile(leader -> !leader.equals("n2")) // on a busy machine another one may lead for a moment
                .expectNext("n2")
                .then(raft::loseLeadership)
                .expectNext("null")
                .thenCancel()
                .verify(Duration.ofMinutes(1));
    }
}
