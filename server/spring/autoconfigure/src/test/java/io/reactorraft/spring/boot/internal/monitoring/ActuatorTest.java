package io.reactorraft.spring.boot.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftEndpointAutoConfiguration;
import io.reactorraft.spring.boot.RaftHealth;
import io.reactorraft.spring.boot.RaftHealthAutoConfiguration;
import io.reactorraft.spring.boot.RaftMetricsAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.Total;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class ActuatorTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private ApplicationContextRunner member;

    @BeforeEach
    void member() throws IOException {
        member = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        RaftAutoConfiguration.class,
                        RaftEndpointAutoConfiguration.class,
                        RaftMetricsAutoConfiguration.class))
                .withConfiguration(AutoConfigurations.of(RaftHealthAutoConfiguration.class))
                .withPropertyValues(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
                        "reactor-raft.data-dir=" + directory.resolve("n1"));
    }

    @Test
    void healthSaysWhatIsMissingUntilItIsThere() throws IOException {
        String members = "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one() + ",n2=127.0.0.1:" + FreePorts.one();
        member.withPropertyValues(members).run(context -> {
            assertThat(context).hasNotFailed();
            RaftHealth health = RaftHealth.of(context);
            assertThat(health.status()).isEqualTo("OUT_OF_SERVICE");
            assertThat(health.details()).containsEntry("id", "n1").containsKey("reason");
            assertThat(health.details().get("reason")).asString().startsWith("no leader is known");
        });
    }

    @Test
    void aNodeWithALeaderIsUp() {
        member.run(context -> {
            Soon.until("UP", () -> RaftHealth.of(context).status().equals("UP"));
            RaftHealth health = RaftHealth.of(context);
            assertThat(health.details()).containsEntry("role", "LEADER").containsEntry("leader", "n1");
        });
    }

    @Test
    void theApplicationMaySwitchTheHealthOff() {
        member.withPropertyValues("management.health.raft.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean("raftHealthIndicator"));
    }

    @Test
    void theEndpointShowsTheNodeAndActs() {
        member.run(context -> assertThat(context).doesNotHaveBean(RaftEndpoint.class));
        member.withPropertyValues(
                        "management.endpoint.raft.access=UNRESTRICTED",
                        "management.endpoints.web.exposure.include=raft")
                .run(context -> {
                    RaftEndpoint endpoint = context.getBean(RaftEndpoint.class);
                    Soon.until(
                            "it leads", () -> "LEADER".equals(endpoint.status().get("role")));
                    assertThat(endpoint.status())
                            .containsEntry("role", "LEADER")
                            .containsKeys("members", "parts")
                            .containsEntry("rules", Map.of("version", 1, "latestVersion", 0, "heldUpBy", List.of()));
                    assertThat(endpoint.act("snapshot", null).getStatus()).isEqualTo(200);
                    assertThat(endpoint.act("leader", "n1", null).getBody()).containsEntry("leader", "n1");
                    WebEndpointResponse<Map<String, Object>> refused = endpoint.act("leader", "n9", null);
                    assertThat(refused.getStatus()).isEqualTo(422);
                    assertThat(refused.getBody()).containsKey("reason");
                    assertThat(endpoint.act("leader", " ", null).getStatus()).isEqualTo(422);
                    assertThat(endpoint.act("replace", "n9", null).getStatus()).isEqualTo(422);
                    assertThat(endpoint.act("remove", "n1", null).getStatus()).isEqualTo(422);
                    assertThat(endpoint.act("skip", "1", null).getBody())
                            .asString()
                            .contains("not halted");
                    assertThat(endpoint.act("skip", "1", "n2, n3", null).getBody())
                            .asString()
                            .contains("not halted");
                    assertThat(endpoint.act("skip", "first", null).getStatus()).isEqualTo(422);
                    assertThat(endpoint.act("nonsense", null).getStatus()).isEqualTo(404);
                    assertThat(endpoint.act("nonsense", "n1", null).getStatus()).isEqualTo(404);
                });
    }

    @Test
    void theNodeIsMeasuredAndObserved() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        ObservationRegistry observations = ObservationRegistry.create();
        observations
                .observationConfig()
                .observationHandler(
                        DefaultMeterObservationHandler.builder(meters).build());
        member.withBean(MeterRegistry.class, () -> meters)
                .withBean(ObservationRegistry.class, () -> observations)
                .withBean(Total.class)
                .run(context -> {
                    @SuppressWarnings("unchecked")
                    RaftNode<Long, Long> node = context.getBean(RaftNode.class);
                    node.ready().then(node.propose(1L)).block(SOON);
                    assertThat(meters.get("raft.proposals.applied").counters()).isNotEmpty();
                    Soon.until(
                            "the observation has ended",
                            () -> meters.find("raft.proposal").timer() != null);
                });
    }
}
