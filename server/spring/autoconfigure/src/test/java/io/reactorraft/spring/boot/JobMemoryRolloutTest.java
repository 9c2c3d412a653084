package io.reactorraft.spring.boot;

import static io.reactorraft.spring.boot.JobApplication.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Firing;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** A group with fixed members and without the coordination begins a rollout of the memory, takes it back, and then completes it. */
@Tag("slow")
class JobMemoryRolloutTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(3);
    private final Map<String, ConfigurableApplicationContext> running = new HashMap<>();
    private final BlockingQueue<Run> runs = new LinkedBlockingQueue<>();
    private final AtomicInteger dailyRuns = new AtomicInteger();

    record Run(String instance, Optional<Firing> firing) {}

    class Jobs {
        private final String id;

        Jobs(String id) {
            this.id = id;
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 200)
        void often() {
            runs.add(new Run(id, CurrentFiring.get()));
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void daily() {
            CurrentFiring.get().ifPresent(firing -> dailyRuns.incrementAndGet());
        }
    }

    /** Like a fixed member of release 0.7, which has no coordination by default. */
    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @ImportAutoConfiguration({RaftAutoConfiguration.class, RaftJobsAutoConfiguration.class})
    static class Before {}

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        RaftJobsAutoConfiguration.class
    })
    static class After {}

    @AfterEach
    void stop() {
        running.values().parallelStream().forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void theJobsRunAtEveryStepAndTheWayBackStaysOpenUntilTheLast() throws Exception {
        IDS.forEach(id -> restart(id, false));
        assertThat(next(runs).firing).isEmpty();

        restart("n1", true);
        assertThat(runOn("n1").firing).as("the others lack the part").isEmpty();

        restart("n1", false);
        assertThat(runOn("n1").firing).isEmpty();
        assertThat(node("n1").status().parts()).isEmpty();

        IDS.forEach(id -> restart(id, true));
        awaitRun(run -> run.firing.isPresent());
        JobApplication.await(context("n1"), "jobs.daily", job -> job.counts().succeeded() == 1);

        long before = runOn("n1").firing.orElseThrow().fencingToken();
        restart("n1", true);
        assertThat(runOn("n2").firing.orElseThrow().fencingToken()).isGreaterThan(before);
        runOn("n1");
        assertThat(dailyRuns)
                .as("a restart and new leaders repeat no daily job")
                .hasValue(1);
    }

    private Run runOn(String id) throws InterruptedException {
        Awaitility.await().atMost(Soon.LIMIT).until(() -> {
            node(id).transferLeadership(id)
                    .onErrorResume(failed -> Mono.empty())
                    .block();
            return node(id).status().leadership().leading();
        });
        runs.clear();
        return awaitRun(run -> run.instance.equals(id));
    }

    private Run awaitRun(Predicate<Run> wanted) {
        return Objects.requireNonNull(
                Awaitility.await().atMost(Soon.LIMIT).until(runs::poll, run -> run != null && wanted.test(run)));
    }

    private ConfigurableApplicationContext context(String id) {
        return Objects.requireNonNull(running.get(id));
    }

    private RaftNode<?, ?> node(String id) {
        return context(id).getBean(RaftNode.class);
    }

    private void restart(String id, boolean memory) {
        ConfigurableApplicationContext old = running.remove(id);
        if (old != null) {
            old.close();
        }
        running.put(
                id,
                new SpringApplicationBuilder(memory ? After.class : Before.class)
                        .web(WebApplicationType.NONE)
                        .registerShutdownHook(false)
                        .initializers((GenericApplicationContext context) ->
                                context.registerBean("jobs", Jobs.class, () -> new Jobs(id)))
                        .run(
                                "--reactor-raft.id=" + id,
                                "--reactor-raft.members=n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
                                        .formatted(ports.get(0), ports.get(1), ports.get(2)),
                                "--reactor-raft.data-dir=" + directory.resolve(id),
                                "--reactor-raft.jobs.memory=" + memory,
                                "--spring.main.banner-mode=off"));
        if (old != null) {
            node(id).ready().block(Soon.LIMIT);
        }
    }
}
