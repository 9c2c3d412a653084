package io.reactorraft.examples.accounts;

import static io.reactorraft.examples.accounts.AccountsApplicationTest.SOON;
import static io.reactorraft.examples.accounts.AccountsApplicationTest.assertBalance;
import static io.reactorraft.examples.accounts.AccountsApplicationTest.client;
import static io.reactorraft.examples.accounts.AccountsApplicationTest.transfer;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.web.reactive.server.WebTestClient;

/** The application runs as a group of one, with a real log and a real port. */
@FullCampaign
class AccountsRestartTest {

    @Test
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
}
