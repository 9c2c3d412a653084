package io.reactorraft.examples.accounts;

import io.reactorraft.spring.test.AutoConfigureTestRaft;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.test.web.reactive.server.WebTestClient;

/** The application runs with a group in memory, whose leader the test chooses. */
@SpringBootTest
@AutoConfigureTestRaft
class AccountsApplicationTest {
    static final Duration SOON = Duration.ofMinutes(1);

    @Test
    void movesMoneyOnAnyMemberAndRefusesBadTransfers(@Autowired ApplicationContext context, @Autowired TestRaft raft) {
        WebTestClient client = client(context);
        transfer(client, "bank", 500).expectStatus().isOk();
        raft.moveLeadershipTo("n2");
        transfer(client, "bank", 20).expectBody(Long.class).isEqualTo(2L);
        transfer(client, "bob", 1).expectStatus().isEqualTo(422);
        transfer(client, "bank", -1).expectStatus().isBadRequest();

        assertBalance(client, 520);
        client.get()
                .uri("/transfers?after=1")
                .exchange()
                .expectBodyList(Transfer.class)
                .hasSize(1)
                .contains(new Transfer("bank", "ada", 20, "wages"));
    }

    static WebTestClient client(ApplicationContext context) {
        return WebTestClient.bindToApplicationContext(context)
                .configureClient()
                .responseTimeout(SOON)
                .build();
    }

    static WebTestClient.ResponseSpec transfer(WebTestClient client, String from, int cents) {
        return client.post()
                .uri("/transfers")
                .contentType(MediaType.APPLICATION_JSON)
                .bodyValue("{\"from\":\"%s\",\"to\":\"ada\",\"cents\":%d,\"purpose\":\"wages\"}".formatted(from, cents))
                .exchange();
    }

    static void assertBalance(WebTestClient client, long cents) {
        client.get().uri("/accounts/ada").exchange().expectBody(Long.class).isEqualTo(cents);
    }
}
