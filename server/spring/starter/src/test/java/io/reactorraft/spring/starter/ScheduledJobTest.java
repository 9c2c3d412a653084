package io.reactorraft.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.reactorraft.coordination.Firing;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.CurrentFiring;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** The memory of jobs takes the place of a class of Spring. The other tests of it run with the oldest Spring, and this one with the newest. */
@Tag("slow")
class ScheduledJobTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    /** Has no stereotype, so the other application of this package does not find it. */
    @EnableAutoConfiguration
    @EnableScheduling
    static class Jobs {
        private final CompletableFuture<Firing> blocking = new CompletableFuture<>();
        private final CompletableFuture<Firing> reactive = new CompletableFuture<>();
        private final CompletableFuture<String> observed = new CompletableFuture<>();

        CompletableFuture<String> observed() {
            return observed;
        }

        CompletableFuture<Void> bothRan() {
            return CompletableFuture.allOf(blocking, reactive);
        }

        @LeaderOnly(jobId = "nightly")
        @Scheduled(cron = "* * * * * *", zone = "UTC")
        void blocking() {
            CurrentFiring.get().ifPresent(blocking::complete);
        }

        @LeaderOnly(value = "mail", jobId = "mail")
        @Scheduled(fixedDelayString = "1h")
        Mono<Firing> reactive() {
            return Mono.deferContextual(context -> {
                observed.complete(context.<Observation>get("micrometer.observation")
                        .getContext()
                        .getName());
                return CurrentFiring.mono().doOnNext(reactive::complete);
            });
        }
    }

    @Test
    void theGroupRemembersTheJobsAndTheActuatorShowsThem() {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Jobs.class)
                .registerShutdownHook(false)
                .run(
                        "--reactor-raft.standalone=true",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--server.shutdown=immediate",
                        "--spring.main.banner-mode=off",
                        "--management.endpoints.web.exposure.include=raftjobs")) {
            assertThat(context.getBean(Jobs.class).bothRan()).succeedsWithin(SOON);
            String port = context.getEnvironment().getProperty("local.server.port");
            assertThat(WebClient.create("http://127.0.0.1:" + port + "/actuator/raftjobs")
                            .get()
                            .retrieve()
                            .bodyToMono(String.class)
                            .block(SOON))
                    .contains("\"id\":\"nightly\"", "cron * * * * * * in UTC", "\"id\":\"mail\"");
            assertThat(context.getBean(MeterRegistry.class)
                            .get("raft.job.overdue")
                            .gauges())
                    .hasSize(2);
            assertThat(context.getBean(Jobs.class).observed())
                    .succeedsWithin(SOON)
                    .as("the observation in Reactor's context")
                    .isEqualTo("tasks.scheduled.execution");
        }
    }
}
