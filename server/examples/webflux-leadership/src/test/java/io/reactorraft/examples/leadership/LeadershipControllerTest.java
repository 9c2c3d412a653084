package io.reactorraft.examples.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.spring.test.AutoConfigureTestRaft;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.test.StepVerifier;

/** The application in one process, with leadership and failures as the test wants them. */
// Without the scheduled job and the lock, whose writes would take the failures that a test orders.
@SpringBootTest(
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = "reactor-raft.jobs.memory=false",
        classes = {LeadershipController.class, MemberController.class, Counter.class, LeaderJob.class})
@EnableAutoConfiguration
@AutoConfigureTestRaft
class LeadershipControllerTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @Autowired
    private TestRaft raft;

    @Autowired
    private LeaderJob job;

    private WebClient http;

    @BeforeEach
    void client(@Value("${local.server.port}") int port) {
        http = WebClient.create("http://localhost:" + port);
    }

    @Test
    void theJobRunsOnlyWhileThisInstanceLeads() {
        assertThat(job.progress().running()).isTrue();
        long term = job.progress().term();
        raft.moveLeadershipTo("n2");
        assertThat(job.progress().running()).isFalse();
        raft.gainLeadership();
        assertThat(job.progress().running()).isTrue();
        assertThat(job.progress().term()).isGreaterThan(term);
    }

    @Test
    void anInstanceThatDoesNotLeadCountsToo() {
        long before = Long.parseLong(get("/counter").substring("200 ".length()));
        raft.moveLeadershipTo("n3");
        assertThat(add(5)).startsWith("200 ").contains("\"result\":" + (before + 5));
        assertThat(get("/counter")).isEqualTo("200 " + (before + 5));
    }

    @Test
    void aFailureSaysWhatTheCallerCanDo() {
        assertThat(add(-1)).startsWith("409 ").contains("the counter only grows");
        raft.failNext(new RaftException.Overloaded("busy", Duration.ofMillis(10)));
        assertThat(add(1)).startsWith("503 ");
        raft.loseNextAnswer();
        assertThat(add(1)).startsWith("500 ").contains("outcome-unknown");
        raft.loseLeadership();
        assertThat(add(1)).startsWith("503 ");
    }

    @Test
    void theStreamShowsEachLeader() {
        http.get()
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
                .thenCancel()
                .verify(SOON);
    }

    private String get(String path) {
        return answer(http.get().uri(path));
    }

    private String add(long amount) {
        return answer(http.post().uri("/counter/{amount}", amount));
    }

    /** Status and body. */
    private static String answer(WebClient.RequestHeadersSpec<?> request) {
        return String.valueOf(request.exchangeToMono(response -> response.bodyToMono(String.class)
                        .defaultIfEmpty("")
                        .map(body -> response.statusCode().value() + " " + body))
                .block(SOON));
    }
}
