package io.reactorraft.examples.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import reactor.test.StepVerifier;

/** A client starts without its servers, too. That is enough to see that no bean of the profile needs a node. */
@Tag("slow")
class ClientProfileTest {

    @Test
    void theClientProfileHasTheJobTheLockAndTheStreamButNoNode() throws IOException {
        try (var application = SpringApplication.run(
                LeadershipApplication.class,
                "--spring.profiles.active=client",
                "--spring.main.web-application-type=none",
                "--reactor-raft.servers=127.0.0.1:" + FreePorts.find(1).get(0))) {
            assertThat(application.getBeanNamesForType(RaftNode.class)).isEmpty();
            assertThat(application.getBeanDefinitionNames()).contains("reports", "exportController");
            application
                    .getBean(LeadershipController.class)
                    .changes()
                    .as(StepVerifier::create)
                    .assertNext(now -> assertThat(now.leaderId()).isNull())
                    // The stream ends before the beans are destroyed, or the web server would wait for it.
                    .then(application::stop)
                    .expectComplete()
                    .verify(Duration.ofMinutes(1));
        }
    }
}
