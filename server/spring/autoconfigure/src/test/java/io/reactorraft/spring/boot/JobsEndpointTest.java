package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Firing;
import io.reactorraft.spring.LeaderOnly;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementContextAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationImportSelector;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.autoconfigure.NettyReactiveWebServerAutoConfiguration;
import org.springframework.boot.webflux.autoconfigure.HttpHandlerAutoConfiguration;
import org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.http.MediaType;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.web.reactive.server.WebTestClient;
import reactor.core.publisher.Mono;

/** {@code /actuator/raftjobs} of a group of one, which remembers jobs without being asked to. */
@Tag("slow")
class JobsEndpointTest {
    private static final String URL = "/actuator/raftjobs";
    private static final String LOCK = "<script>/a b";

    static class Invoices {
        private final BlockingQueue<Firing> runs = new LinkedBlockingQueue<>();

        BlockingQueue<Firing> runs() {
            return runs;
        }

        @LeaderOnly
        @Scheduled(cron = "0 0 3 29 2 *")
        void send() {
            runs.add(CurrentFiring.get().orElseThrow());
        }
    }

    /** Joins the other auto-configurations, and is sorted with them. */
    static class WebServer extends AutoConfigurationImportSelector {
        @Override
        protected List<String> getCandidateConfigurations(
                AnnotationMetadata application, @Nullable AnnotationAttributes none) {
            return Stream.of(
                            NettyReactiveWebServerAutoConfiguration.class,
                            HttpHandlerAutoConfiguration.class,
                            WebFluxAutoConfiguration.class)
                    .map(Class::getName)
                    .toList();
        }

        @Override
        protected AnnotationAttributes getAttributes(AnnotationMetadata application) {
            return new AnnotationAttributes(Map.of("exclude", new String[0], "excludeName", new String[0]));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        RaftJobsAutoConfiguration.class,
        RaftJobsActuatorAutoConfiguration.class,
        EndpointAutoConfiguration.class,
        WebEndpointAutoConfiguration.class,
        ManagementContextAutoConfiguration.class
    })
    @Import(WebServer.class)
    static class Application {
        @Bean
        Invoices invoices() {
            return new Invoices();
        }
    }

    private static ConfigurableApplicationContext start(String... properties) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.REACTIVE)
                .registerShutdownHook(false)
                .properties(
                        "reactor-raft.standalone=true",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "spring.reactor.netty.shutdown-quiet-period=0",
                        "server.shutdown=immediate",
                        "spring.main.banner-mode=off",
                        "management.endpoints.web.exposure.include=raftjobs")
                .properties(properties)
                .run();
        JobApplication.await(context, "invoices.send", job -> job.owner() != null);
        return context;
    }

    private static WebTestClient web(ConfigurableApplicationContext context) {
        return WebTestClient.bindToServer()
                .baseUrl("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"))
                .responseTimeout(Soon.LIMIT)
                .build();
    }

    private static WebTestClient.ResponseSpec post(WebTestClient web, String action, String name) {
        return web.post()
                .uri(URL + "/" + action)
                .contentType(MediaType.APPLICATION_JSON)
                .bodyValue(Map.of("name", name))
                .exchange();
    }

    private static void awaitList(WebTestClient web, Consumer<WebTestClient.BodyContentSpec> check) {
        Awaitility.await()
                .atMost(Soon.LIMIT)
                .untilAsserted(() -> check.accept(web.get().uri(URL).exchange().expectBody()));
    }

    @Test
    void byDefaultTheEndpointOnlyShows() {
        try (ConfigurableApplicationContext context = start()) {
            WebTestClient web = web(context);
            awaitList(
                    web,
                    list -> list.jsonPath("$.memory")
                            .isEqualTo(true)
                            .jsonPath("$.jobs.items[0].id")
                            .isEqualTo("invoices.send")
                            .jsonPath("$.jobs.items[0].nextFiring")
                            .isNotEmpty()
                            .jsonPath("$.sessions.items[0].time")
                            .isEqualTo("PT15S"));
            post(web, "pause", "invoices.send").expectStatus().is4xxClientError();
            assertThat(JobApplication.await(context, "invoices.send", job -> true)
                            .paused())
                    .isFalse();
        }
    }

    @Test
    void anOperatorRunsAndPausesAJobAndFreesALock() throws Exception {
        try (ConfigurableApplicationContext context = start("management.endpoint.raftjobs.access=unrestricted")) {
            WebTestClient web = web(context);
            post(web, "pause", "invoices.send").expectStatus().isOk();
            post(web, "run", "invoices.send").expectStatus().isOk();
            assertThat(JobApplication.next(context.getBean(Invoices.class).runs())
                            .manual())
                    .isTrue();
            awaitList(
                    web,
                    list -> list.jsonPath("$.jobs.items[0].paused")
                            .isEqualTo(true)
                            .jsonPath("$.jobs.items[0].lastRun.outcome")
                            .isEqualTo("SUCCEEDED"));
            post(web, "resume", "invoices.send").expectStatus().isOk();
            JobApplication.await(context, "invoices.send", job -> !job.paused());

            post(web, "run", "invoices.sned").expectStatus().isNotFound();
            post(web, "free", LOCK).expectStatus().isNotFound();
            post(web, "delete", "invoices.send").expectStatus().isNotFound();
            web.post()
                    .uri(URL + "/run?name=invoices.send")
                    .contentType(MediaType.TEXT_PLAIN)
                    .exchange()
                    .expectStatus()
                    .isEqualTo(415);

            Coordination raft = context.getBean(Coordination.class);
            CompletableFuture<Object> holder =
                    raft.lock(LOCK).hold(Mono.never()).toFuture();
            var _ = raft.lock(LOCK).hold(Mono.empty()).toFuture();
            awaitList(
                    web,
                    list -> list.jsonPath("$.locks.items[0].name")
                            .isEqualTo(LOCK)
                            .jsonPath("$.locks.items[0].holder.instance")
                            .isNotEmpty()
                            .jsonPath("$.locks.items[0].waitingCount")
                            .isEqualTo(1));
            post(web, "free", LOCK).expectStatus().isOk();
            assertThat(holder).failsWithin(Soon.LIMIT);
            assertThat(holder).isCompletedExceptionally();
        }
    }
}
