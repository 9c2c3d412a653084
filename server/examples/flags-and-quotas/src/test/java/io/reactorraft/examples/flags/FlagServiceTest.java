package io.reactorraft.examples.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.reactorraft.spring.test.AutoConfigureTestRaft;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.test.web.reactive.server.WebTestClient;

/** The application runs with a group in memory. The tests share its tables, so each test has tenants of its own. */
@SpringBootTest
@AutoConfigureTestRaft
@ExtendWith(OutputCaptureExtension.class)
class FlagServiceTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    private final WebTestClient client;
    private final TestRaft raft;

    @Autowired
    FlagServiceTest(ApplicationContext context, TestRaft raft) {
        this.client = WebTestClient.bindToApplicationContext(context)
                .configureClient()
                .baseUrl("/tenants")
                .responseTimeout(SOON)
                .build();
        this.raft = raft;
    }

    @Test
    void aFlagExpiresUnlessItIsSetAgainAndEachChangeIsAudited(CapturedOutput output) {
        String forAnHour =
                "{\"on\":true,\"expires\":\"%s\"}".formatted(raft.now().plusSeconds(3600));
        setFlag("acme", "kept", forAnHour);
        setFlag("acme", "sale", forAnHour);
        setFlag("acme", "kept", "{\"on\":true}");
        assertThat(all("acme")).contains("kept", "sale");

        raft.advanceTime(Duration.ofHours(1));

        await().atMost(SOON).until(() -> output.getOut().contains("name=sale], what=expired"));
        assertThat(output.getOut()).containsSubsequence("name=kept], what=set", "name=sale], what=set", "expired");
        assertThat(all("acme")).contains("kept").doesNotContain("sale");
    }

    @Test
    void aRepeatedUseCountsOnceAndNoUseExceedsTheLimit() {
        for (String tenant : List.of("north", "south")) {
            client.post()
                    .uri("/{tenant}/quotas/mail?limit=10", tenant)
                    .exchange()
                    .expectStatus()
                    .isOk();
        }
        use("north", 4, "first").expectBody(Long.class).isEqualTo(6L);
        raft.moveLeadershipTo("n2");
        use("north", 4, "first").expectBody(Long.class).isEqualTo(6L);
        use("south", 1, "first").expectBody(Long.class).isEqualTo(9L);

        assertRejected(use("north", 5, "first"), "the idempotency key was used for another request");
        assertRejected(use("north", 7, "second"), "the quota has only 6 left");
        assertRejected(use("north", -1, "third"), "the amount must be positive");
        assertRejected(use("west", 1, "first"), "there is no such quota");
        assertThat(all("north")).contains("\"used\":4");
    }

    @Test
    void aStreamHasTheFlagsOfOneTenantAndResumesWithWhatWasMissed() {
        setFlag("east", "early", "{\"on\":true}");
        setFlag("eastern", "foreign", "{\"on\":true}");
        List<ServerSentEvent<String>> first = eventsUntilSynced("east", null);
        assertThat(first).hasSize(3);
        assertThat(first.get(0).data()).contains("RESET");
        assertThat(first.get(1).data()).contains("PUT", "early");

        setFlag("east", "late", "{\"on\":false}");

        List<ServerSentEvent<String>> resumed =
                eventsUntilSynced("east", first.getLast().id());
        assertThat(resumed).hasSize(2);
        assertThat(resumed.getFirst().data()).contains("PUT", "late");
    }

    private void setFlag(String tenant, String name, String json) {
        client.post()
                .uri("/{tenant}/flags/{name}", tenant, name)
                .contentType(MediaType.APPLICATION_JSON)
                .bodyValue(json)
                .exchange()
                .expectStatus()
                .isOk();
    }

    private WebTestClient.ResponseSpec use(String tenant, int amount, String id) {
        return client.post()
                .uri("/{tenant}/quotas/mail/use?amount={amount}", tenant, amount)
                .header("Idempotency-Key", id)
                .exchange();
    }

    private static void assertRejected(WebTestClient.ResponseSpec response, String detail) {
        response.expectStatus().isEqualTo(409).expectBody().jsonPath("detail").isEqualTo(detail);
    }

    private @Nullable String all(String tenant) {
        return client.get()
                .uri("/{tenant}", tenant)
                .exchange()
                .expectBody(String.class)
                .returnResult()
                .getResponseBody();
    }

    private List<ServerSentEvent<String>> eventsUntilSynced(String tenant, @Nullable String lastId) {
        return client.get()
                .uri("/{tenant}/live", tenant)
                .headers(headers -> {
                    if (lastId != null) headers.set("Last-Event-ID", lastId);
                })
                .exchange()
                .returnResult(new ParameterizedTypeReference<ServerSentEvent<String>>() {})
                .getResponseBody()
                .filter(event -> event.data() != null) // Heartbeats have no data.
                .takeUntil(event -> Objects.requireNonNull(event.data()).contains("SYNCED"))
                .collectList()
                .blockOptional(SOON)
                .orElseThrow();
    }
}
