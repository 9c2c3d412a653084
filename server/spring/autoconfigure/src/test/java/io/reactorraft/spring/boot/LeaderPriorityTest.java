package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Peer;
import io.reactorraft.RaftNode;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** {@code reactor-raft.leader-priority}. The instance n1 begins the group, and the others join it with higher priorities. */
@Tag("slow")
class LeaderPriorityTest {
    /** Longer than the wait for a priority and the limit of a planned handover together. */
    private static final Duration LONG_RUN = Duration.ofSeconds(12);

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(3);
    private final List<ConfigurableApplicationContext> started = new ArrayList<>();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    class Jobs {
        private final String id;

        Jobs(String id) {
            this.id = id;
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 200)
        void plain() throws InterruptedException {
            events.add(id + " begins");
            mayEnd.await();
            events.add(id + " ends");
        }
    }

    @EnableScheduling
    @ImportAutoConfiguration({RaftAutoConfiguration.class, RaftJobsAutoConfiguration.class})
    static class WithoutMemory {}

    @EnableScheduling
    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        RaftJobsAutoConfiguration.class
    })
    static class WithMemory {}

    @AfterEach
    void stop() {
        mayEnd.countDown();
        started.parallelStream().forEach(ConfigurableApplicationContext::close);
    }

    private RaftNode<?, ?> start(int number, String priority, boolean memory, boolean hasTheJob) {
        String id = "n" + number;
        String first = "127.0.0.1:" + ports.get(0);
        ConfigurableApplicationContext context = new SpringApplicationBuilder(
                        memory ? WithMemory.class : WithoutMemory.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.main.banner-mode=off",
                        "reactor-raft.id=" + id,
                        "reactor-raft.address=127.0.0.1:" + ports.get(number - 1),
                        number == 1 ? "reactor-raft.members=n1=" + first : "reactor-raft.join=" + first,
                        "reactor-raft.data-dir=" + directory.resolve(id),
                        "reactor-raft.jobs.memory=" + memory,
                        "reactor-raft.leader-only.stop-timeout=500ms",
                        "reactor-raft.leader-priority=" + priority)
                .initializers((GenericApplicationContext made) -> {
                    made.registerBean(
                            RaftNodeBuilderCustomizer.class,
                            () -> builder -> builder.ownLogStore(new InMemoryLogStore())
                                    .snapshotStore(new InMemorySnapshotStore()));
                    if (hasTheJob) {
                        made.registerBean("jobs", Jobs.class, () -> new Jobs(id));
                    }
                })
                .run();
        started.add(context);
        return context.getBean(RaftNode.class);
    }

    private static void await(Callable<Boolean> reached) {
        Awaitility.await().atMost(Soon.LIMIT).until(reached);
    }

    @Test
    void thePropertyIsThePriorityOfTheNode() {
        RaftNode<?, ?> node = start(1, " -3", false, false);
        await(() -> !node.status().peers().isEmpty());

        Peer self = node.status().peers().get(0);
        assertThat(Objects.requireNonNull(self.succession()).priority()).isEqualTo(-3);
    }

    /** With the memory, the instances know each other's jobs, and n3 lacks the job. */
    @FullCampaign
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLeadershipWaitsForALongRunAndGoesToAnInstanceThatHasTheJob(boolean memory) {
        RaftNode<?, ?> first = start(1, "", memory, true);
        await(() -> events.contains("n1 begins"));
        RaftNode<?, ?> second = start(2, "1", memory, true);
        start(3, memory ? "2" : "0", memory, false);
        long term = first.status().leadership().term();

        Awaitility.await()
                .during(LONG_RUN)
                .atMost(Soon.LIMIT.plus(LONG_RUN))
                .until(() -> first.status().leadership().leading());
        assertThat(events).containsExactly("n1 begins");

        mayEnd.countDown();
        await(() -> events.contains("n2 ends"));
        assertThat(events).startsWith("n1 begins", "n1 ends");
        Awaitility.await()
                .during(LONG_RUN)
                .atMost(Soon.LIMIT.plus(LONG_RUN))
                .until(() -> second.status().leadership().term() == term + 1);
    }
}
