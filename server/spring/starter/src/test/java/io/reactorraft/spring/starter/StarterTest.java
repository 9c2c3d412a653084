package io.reactorraft.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftVersion;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.LeadershipGranted;
import io.reactorraft.spring.LeadershipRevoked;
import io.reactorraft.spring.boot.internal.properties.RaftTuning;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One application with everything that the starter gives, on the Spring Boot of the class path. */
class StarterTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();
    private ConfigurableApplicationContext application;

    @BeforeEach
    void start() throws IOException {
        application = new SpringApplicationBuilder(SumApplication.class)
                .run(
                        "--reactor-raft.id=n1",
                        "--reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
                        "--reactor-raft.data-dir=" + directory.resolve("n1"),
                        "--reactor-raft.backup.directory=" + directory.resolve("backups"),
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--server.shutdown=graceful",
                        "--spring.lifecycle.timeout-per-shutdown-phase=5m",
                        "--management.endpoint.health.show-details=always",
                        "--management.endpoints.web.exposure.include=health,raft,metrics",
                        "--management.endpoint.raft.access=unrestricted",
                        "--spring.main.banner-mode=off");
        application.getBean(RaftNode.class).ready().block(SOON);
    }

    @AfterEach
    void stop() {
        application.close();
    }

    private HttpRequest.Builder request(String path) {
        String port = application.getEnvironment().getProperty("local.server.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private String get(String path) throws Exception {
        return answer(request(path).build());
    }

    private String post(String path) throws Exception {
        return answer(request(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build());
    }

    private String answer(HttpRequest request) throws Exception {
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    @Test
    void theApplicationReplicatesItsStateAndShowsItsNode() throws Exception {
        assertThat(post("/sum/5")).isEqualTo("200 5");
        assertThat(post("/sum/2")).isEqualTo("200 7");
        assertThat(get("/sum")).isEqualTo("200 7");

        assertThat(get("/actuator/health")).startsWith("200 ").contains("\"raft\"", "\"leader\":\"n1\"");
        assertThat(get("/actuator/health/readiness")).doesNotContain("raft");
        assertThat(get("/actuator/raft"))
                .startsWith("200 ")
                .contains("\"role\":\"LEADER\"")
                .contains("\"version\":\"" + RaftVersion.number() + "\",\"commit\":\"" + RaftVersion.commit() + '"');
        assertThat(post("/actuator/raft/snapshot")).startsWith("200 ").contains("\"index\"");
        assertThat(post("/actuator/raft/backup")).startsWith("200 ").contains(".zip");
        assertThat(directory.resolve("backups")).isDirectoryContaining("glob:**/raft-*.zip");
        assertThat(post("/actuator/raft/leader/n9")).startsWith("422 ").contains("\"reason\"");
        assertThat(post("/actuator/raft/add/n9/host9:port")).startsWith("422 ").contains("host:port");
        assertThat(get("/actuator/metrics/raft.proposals.applied")).startsWith("200 ");
    }

    @Test
    @Tag("slow")
    void theApplicationIsToldOfLeadershipAndDoesItsJob() {
        SumApplication.Job job = application.getBean(SumApplication.Job.class);
        await(() -> job.runs() > 0);
        await(() -> !job.events().isEmpty());
        application.close();
        assertThat(job.events()).hasSize(2);
        assertThat(job.events().get(0)).isInstanceOf(LeadershipGranted.class);
        assertThat(job.events().get(1)).isInstanceOf(LeadershipRevoked.class);
    }

    /** The programs that the page about locks begins with, and Spring Integration in the version of this Spring Boot. */
    @Test
    void theApplicationHasLocksAndLeadershipsAndASharedMap() {
        Coordination raft = application.getBean(Coordination.class);
        assertThat(raft.lock("stock").hold(Mono.just(7L)).block(SOON)).isEqualTo(7);
        assertThat(raft.leadership("feed")
                        .whileLeader(grant -> Flux.just("news"))
                        .blockFirst(SOON))
                .isEqualTo("news");
        assertThat(raft.map("limits", Codec.int64()).watch().blockFirst(SOON)).isEmpty();
        SumApplication.Job job = application.getBean(SumApplication.Job.class);
        await(() -> job.invoices() > 0);

        Lock lock = application.getBean(LockRegistry.class).obtain("orders");
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
    }

    private static void await(java.util.function.BooleanSupplier reached) {
        long end = System.nanoTime() + SOON.toNanos();
        while (!reached.getAsBoolean()) {
            assertThat(System.nanoTime()).as("in time").isLessThan(end);
            Thread.onSpinWait();
        }
    }

    @Test
    @Tag("slow")
    void anOpenStreamCompletesAndDoesNotHoldTheShutdownUp() throws Exception {
        HttpResponse<Stream<String>> stream =
                http.send(request("/leadership").build(), HttpResponse.BodyHandlers.ofLines());
        CompletableFuture<Long> lines = CompletableFuture.supplyAsync(
                () -> stream.body().filter(Objects::nonNull).count());
        application.close();
        assertThat(lines.get(SOON.toSeconds(), TimeUnit.SECONDS)).isPositive();
    }

    @Test
    @Tag("slow")
    void theTuningBeanIsNotCreatedIfTheApplicationDoesNotUseIt() {
        String tuning = "reactor-raft.tuning-" + RaftTuning.class.getName();
        assertThat(application.containsBean(tuning)).isTrue();
        assertThat(application.getBeanFactory().containsSingleton(tuning)).isFalse();
    }
}
