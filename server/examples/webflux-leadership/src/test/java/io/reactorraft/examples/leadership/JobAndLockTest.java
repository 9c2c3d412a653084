package io.reactorraft.examples.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.test.AutoConfigureTestRaft;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** The whole application in one process, with its scheduled job and its lock. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@AutoConfigureTestRaft
@Import(BoardInTestRaft.class)
@DirtiesContext // ends the job
class JobAndLockTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    private WebClient http;

    @BeforeEach
    void client(@Value("${local.server.port}") int port) {
        http = WebClient.create("http://localhost:" + port);
    }

    @Test
    void theEndpointShowsARunOfTheJob() {
        http.get()
                .uri("/actuator/raftjobs")
                .retrieve()
                .bodyToMono(String.class)
                .filter(shown -> shown.contains("SUCCEEDED"))
                .repeatWhenEmpty(again -> again.delayElements(Duration.ofMillis(50)))
                .as(StepVerifier::create)
                .assertNext(shown -> assertThat(shown).contains("reports.send"))
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void anExportShowsTheFencingTokenOfItsGrant(@Autowired Coordination raft) {
        Mono<Long> ownToken = raft.lock("export").hold(grant -> Mono.just(grant.fence()));
        Mono<Long> shownToken = http.post()
                .uri("/exports")
                .retrieve()
                .bodyToMono(ExportController.Export.class)
                .map(ExportController.Export::fencingToken);
        Flux.concat(ownToken, shownToken, ownToken)
                .collectList()
                .as(StepVerifier::create)
                .assertNext(tokens -> assertThat(tokens).hasSize(3).isSorted().doesNotHaveDuplicates())
                .expectComplete()
                .verify(SOON);
    }
}
