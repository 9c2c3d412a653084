package io.reactorraft.examples.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.spring.test.AutoConfigureTestRaft;
import io.reactorraft.testkit.FreePorts;
import io.reactorraft.testkit.TestRaft;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.test.web.reactive.server.WebTestClient;

class AccountsApplicationTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @Test
    @FullCampaign
    void aMemberHasItsAccountsAfterARestart(@TempDir Path directory) {
        String[] properties = {
            "--server.port=0",
            "--reactor-raft.id=n1",
            "--reactor-raft.members=n1=localhost:" + FreePorts.find(1).get(0),
            "--reactor-raft.data-dir=" + directory
        };
        for (int start = 1; start <= 2; start++) {
            try (ConfigurableApplicationContext context =
                    SpringApplication.run(AccountsApplication.class, properties)) {
                context.getBean(AccountsApplication.class).node().ready().block(SOON);
                WebTestClient client = client(context);
                transfer(client, "bank", 500).expectBody(Long.class).isEqualTo((long) start);
                assertBalance(client, 500L * start);
            }
        }
        assertThat(directory.resolve("stores/default/accounts.db")).exists();
    }

    @Nested
    @SpringBootTest
    @AutoConfigureTestRaft
    class InTestRaft {
        @Test
        void movesMoneyOnAnyMemberAndRefusesBadTransfers(
                @Autowired ApplicationContext context, @Autowired TestRaft raft) {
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
    }

    private static WebTestClient client(ApplicationContext context) {
        return WebTestClient.bindToApplicationContext(context)
                .configureClient()
                .responseTimeout(SOON)
                .build();
    }

    private static WebTestClient.ResponseSpec transfer(WebTestClient client, String from, int cents) {
        return client.post()
                .uri("/transfers")
                .contentType(MediaType.APPLICATION_JSON)
                .bodyValue("{\"from\":\"%s\",\"to\":\"ada\",\"cents\":%d,\"purpose\":\"wages\"}".formatted(from, cents))
                .exchange();
    }

    private static void assertBalance(WebTestClient client, long cents) {
        client.get().uri("/accounts/ada").exchange().expectBody(Long.class).isEqualTo(cents);
    }
}
