package io.reactorraft.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.Discovery;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Mono;

/** An instance with the starter is listed beside an old one, which has no node and stays until the new one is healthy. */
@Tag("slow")
class FirstRolloutTest {
    private final String own = "127.0.0.1:" + FreePorts.one();
    private final AtomicReference<Set<String>> listed =
            new AtomicReference<>(Set.of(own, "127.0.0.1:" + FreePorts.one()));

    @EnableAutoConfiguration
    static class Application {
        @Bean
        ApplicationRunner warmUp(Coordination unused) {
            return arguments -> {};
        }
    }

    @Test
    void theRolloutEndsAndTheApplicationBeginsNoTrace() throws Exception {
        try (ConfigurableApplicationContext application = start()) {
            assertThat(health(application, ""))
                    .startsWith("200")
                    .contains("WAITING", "does not answer", "\"groups\":[");
            assertThat(health(application, "/all")).startsWith("200");
            assertThat(health(application, "/raft")).startsWith("503");
            assertThat(health(application, "/named")).startsWith("503").contains("OUT_OF_SERVICE");
            assertThat(get(application, "/named")).startsWith("503");
            AvailabilityChangeEvent.publish(application, ReadinessState.REFUSING_TRAFFIC);
            assertThat(health(application, "")).as("the others still count").startsWith("503");

            listed.set(Set.of(own));
            application
                    .getBean(Coordination.class)
                    .lock("stock")
                    .hold(Mono.empty())
                    .block(Duration.ofMinutes(2));
            assertThat(health(application, "/named")).startsWith("200");
            MeterRegistry meters = application.getBean(MeterRegistry.class);
            assertThat(meters.find("http.server.requests").timers())
                    .as("each observation has a timer")
                    .isNotEmpty();
            assertThat(meters.find("raft.proposal").timers()).isEmpty();
        }
    }

    private ConfigurableApplicationContext start() {
        Discovery discovery = () -> Mono.fromSupplier(listed::get);
        return new SpringApplicationBuilder(Application.class)
                .initializers(context -> context.getBeanFactory().registerSingleton("discovery", discovery))
                .run(
                        "--reactor-raft.address=" + own,
                        "--reactor-raft.discovery.settle=1s",
                        "--reactor-raft.discovery.state-may-be-lost=true",
                        "--reactor-raft.discovery.first-rollout=true",
                        "--reactor-raft.start-timeout=1h",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--management.endpoint.health.show-details=always",
                        "--management.endpoint.health.probes.enabled=true",
                        "--management.endpoint.health.group.all.include=*",
                        "--management.endpoint.health.group.named.include=ping,raft",
                        "--management.endpoint.health.group.named.additional-path=server:/named");
    }

    private static String health(ConfigurableApplicationContext application, String path) throws Exception {
        return get(application, "/actuator/health" + path);
    }

    private static String get(ConfigurableApplicationContext application, String path) throws Exception {
        URI uri =
                URI.create("http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port") + path);
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
