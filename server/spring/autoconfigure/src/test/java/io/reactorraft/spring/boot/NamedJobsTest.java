package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Grant;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Mono;

/** Jobs with leaderships of their own, on three instances in one process. */
@Tag("slow")
class NamedJobsTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    static class Jobs {
        private final CountDownLatch mayEnd = new CountDownLatch(1);

        CountDownLatch mayEnd() {
            return mayEnd;
        }

        @LeaderOnly("invoices")
        Boolean invoice(Runnable begun) throws InterruptedException {
            begun.run();
            mayEnd.await();
            return true;
        }

        @LeaderOnly("invoices")
        Mono<String> next() {
            return Mono.just("invoice");
        }
    }

    /** Stops before the node, and sees who leads then. */
    static class Server implements SmartLifecycle {
        private final Coordination raft;
        private final String id;
        private final CompletableFuture<String> next = new CompletableFuture<>();

        Server(Coordination raft, RaftNode<?, ?> node) {
            this.raft = raft;
            this.id = node.id();
        }

        CompletableFuture<String> next() {
            return next;
        }

        @Override
        public void start() {}

        @Override
        public void stop() {
            raft.leadership("invoices")
                    .leader()
                    .filter(leader -> leader.isPresent() && !leader.get().equals(id))
                    .next()
                    .map(Optional::orElseThrow)
                    .timeout(SOON)
                    .subscribe(next::complete, next::completeExceptionally);
            next.join();
        }

        @Override
        public boolean isRunning() {
            return !next.isDone();
        }

        @Override
        public int getPhase() {
            return SmartLifecycle.DEFAULT_PHASE - 1024;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class})
    @Import({Jobs.class, Server.class})
    static class Member {}

    private ConfigurableApplicationContext start(String id, String members) {
        return new SpringApplicationBuilder(Member.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .run(
                        "--reactor-raft.id=" + id,
                        "--reactor-raft.members=" + members,
                        "--reactor-raft.data-dir=" + directory.resolve(id),
                        "--spring.main.banner-mode=off");
    }

    private static Optional<Grant> grant(ConfigurableApplicationContext member) {
        return member.getBean(Coordination.class).leadership("invoices").grant();
    }

    @Test
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    void aJobMovesOnOnceItHasEndedWhereItsInstanceStops() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        List<ConfigurableApplicationContext> all = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            all.add(start(
                    "n" + (i + 1),
                    "n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
                            .formatted(ports.get(0), ports.get(1), ports.get(2))));
        }
        Soon.until(
                "the job has an instance",
                () -> all.stream().anyMatch(each -> grant(each).isPresent()));
        ConfigurableApplicationContext leader =
                all.stream().filter(each -> grant(each).isPresent()).findFirst().orElseThrow();
        Jobs jobs = leader.getBean(Jobs.class);
        Soon.until(
                "calls are taken",
                () -> jobs.next()
                        .onErrorComplete(RaftException.NotLeader.class)
                        .blockOptional(SOON)
                        .isPresent());
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> done = CompletableFuture.supplyAsync(() -> run(jobs, begun));
        begun.get(SOON.toSeconds(), TimeUnit.SECONDS);

        Thread close = new Thread(leader::close);
        close.start();
        Soon.until(
                "no new calls",
                () -> jobs.next()
                        .onErrorComplete(RaftException.NotLeader.class)
                        .blockOptional(SOON)
                        .isEmpty());
        assertThat(grant(leader)).as("its job runs").isPresent();
        long fence = grant(leader).orElseThrow().fence();
        jobs.mayEnd().countDown();

        assertThat(done.get(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        String next = leader.getBean(Server.class).next().join();
        close.join(SOON.toMillis());
        ConfigurableApplicationContext heir = all.get(Integer.parseInt(next.substring(1)) - 1);
        Soon.until("the next one knows", () -> grant(heir).isPresent());
        assertThat(grant(heir).orElseThrow().fence()).isGreaterThan(fence);
        for (ConfigurableApplicationContext each : all) {
            if (each != leader) {
                each.getBean(Server.class).next().complete("nobody is waited for");
                each.close();
            }
        }
    }

    private static Boolean run(Jobs jobs, CompletableFuture<Void> begun) {
        try {
            return jobs.invoice(() -> begun.complete(null));
        } catch (InterruptedException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
