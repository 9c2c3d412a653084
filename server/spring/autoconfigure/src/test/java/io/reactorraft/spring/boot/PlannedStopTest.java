package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.LeadershipGranted;
import io.reactorraft.spring.LeadershipRevoked;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Three applications in one process, of which the leader is closed in the midst of its work. */
class PlannedStopTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    static class Work {
        private final CountDownLatch begun = new CountDownLatch(1);
        private final CountDownLatch mayEnd = new CountDownLatch(1);
        private final List<String> done = new CopyOnWriteArrayList<>();

        @LeaderOnly
        void run(Work proxy) throws InterruptedException {
            begun.countDown();
            mayEnd.await();
            proxy.part();
            done.add("run");
        }

        @LeaderOnly
        void part() {
            done.add("part");
        }

        List<String> done() {
            return done;
        }

        CountDownLatch begun() {
            return begun;
        }

        CountDownLatch mayEnd() {
            return mayEnd;
        }
    }

    /** Stops as a web server does: behind the handover of leadership, before the node. */
    static class Server implements SmartLifecycle {
        private final RaftNode<Long, Long> node;
        private final RaftLeadership leadership;
        private final List<String> seen = new CopyOnWriteArrayList<>();
        private volatile boolean running;
        private volatile boolean wasGranted;

        /** Not in the clean-up, where the last member has no majority. */
        private volatile boolean writesAtStop;

        Server(RaftNode<Long, Long> node, RaftLeadership leadership) {
            this.node = node;
            this.leadership = leadership;
        }

        List<String> seen() {
            return seen;
        }

        @EventListener
        void on(LeadershipGranted granted) {
            wasGranted = true;
        }

        @EventListener
        void on(LeadershipRevoked revoked) {
            seen.add("revoked");
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            seen.add("leads: " + leadership.isLeader());
            if (writesAtStop) {
                seen.add("wrote: " + (node.propose(1L).block(SOON) != null));
            }
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return SmartLifecycle.DEFAULT_PHASE - 1024;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(RaftAutoConfiguration.class)
    @Import({Total.class, Work.class, Server.class})
    static class Member {}

    private ConfigurableApplicationContext start(Class<?> source, String id, String members) {
        return new SpringApplicationBuilder(source)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .run(
                        "--reactor-raft.id=" + id,
                        "--reactor-raft.members=" + members,
                        "--reactor-raft.data-dir=" + directory.resolve(id),
                        "--spring.main.banner-mode=off");
    }

    @Test
    @Tag("slow")
    void runningWorkEndsThenAnotherLeadsThenTheNodeStops() throws Exception {
        String members = "n1=127.0.0.1:" + FreePorts.one() + ",n2=127.0.0.1:" + FreePorts.one() + ",n3=127.0.0.1:"
                + FreePorts.one();
        List<ConfigurableApplicationContext> all = new ArrayList<>();
        for (String id : List.of("n1", "n2", "n3")) {
            all.add(start(Member.class, id, members));
        }
        Soon.until(
                "somebody leads",
                () -> all.stream()
                        .anyMatch(each -> each.getBean(RaftLeadership.class).isLeader()));
        ConfigurableApplicationContext leader = all.stream()
                .filter(each -> each.getBean(RaftLeadership.class).isLeader())
                .findFirst()
                .orElseThrow();
        Work work = leader.getBean(Work.class);
        Server server = leader.getBean(Server.class);
        server.writesAtStop = true;
        // Listeners get the latest change alone, so they may hear nothing of a leadership that ends at once.
        Soon.until("the listener knows of the leadership", () -> server.wasGranted);
        RaftNode<?, ?> node = leader.getBean(RaftNode.class);
        Flux<Leadership> shown = node.leadership();
        Thread job = new Thread(() -> {
            try {
                work.run(work);
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        });
        job.start();
        work.begun().await();

        Thread close = new Thread(leader::close);
        close.start();
        Soon.until("no new calls", () -> catchThrowable(work::part) instanceof RaftException.NotLeader);
        assertThat(leader.getBean(RaftLeadership.class).isLeader()).isTrue();
        int parts = work.done().size();
        work.mayEnd().countDown();
        close.join(SOON.toMillis());

        assertThat(work.done().subList(parts, work.done().size())).containsExactly("part", "run");
        assertThat(server.seen()).containsExactly("revoked", "leads: false", "wrote: true");
        assertThat(shown.collectList().block(SOON)).isNotNull();
        all.forEach(ConfigurableApplicationContext::close);
    }

    /** The node tells its subscribers in the midst of the turn in which it began to lead. */
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(RaftAutoConfiguration.class)
    static class Immediate {
        @Bean
        RaftNodeBuilderCustomizer atOnce() {
            return builder -> builder.signalOn(Schedulers.immediate());
        }
    }

    @Test
    void theStatusShowsLeadershipAsSoonAsTheStreamReportsIt() throws Exception {
        try (ConfigurableApplicationContext context = start(Immediate.class, "n1", "n1=127.0.0.1:" + FreePorts.one())) {
            RaftNode<?, ?> node = context.getBean(RaftNode.class);
            Boolean believed = node.leadership()
                    .filter(Leadership::leading)
                    .map(told -> node.status().leadership().leading())
                    .blockFirst(SOON);
            assertThat(believed).isTrue();
        }
    }
}
