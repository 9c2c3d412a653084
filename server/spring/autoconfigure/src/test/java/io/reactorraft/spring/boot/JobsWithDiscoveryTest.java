package io.reactorraft.spring.boot;

import static io.reactorraft.spring.boot.JobApplication.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Discovery;
import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Jobs and roles in a group that manages itself. */
@Tag("slow")
class JobsWithDiscoveryTest {
    private final InMemoryNetwork network = new InMemoryNetwork(Schedulers.parallel(), 1);
    private final Set<String> listed = ConcurrentHashMap.newKeySet();
    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    @EnableScheduling
    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        RaftJobsAutoConfiguration.class,
        RaftLockRegistryAutoConfiguration.class
    })
    static class Application {}

    static class Jobs {
        private final Map<String, Long> tokens = new ConcurrentHashMap<>();
        private final BlockingQueue<String> roles = new LinkedBlockingQueue<>();

        /** The token of the last run of each job on this instance. */
        Map<String, Long> tokens() {
            return tokens;
        }

        BlockingQueue<String> roles() {
            return roles;
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 300)
        void plain() {
            ran();
        }

        @LeaderOnly("a")
        @Scheduled(fixedDelay = 300)
        void a() {
            ran();
        }

        @LeaderOnly("b")
        @Scheduled(fixedDelay = 300)
        void b() {
            ran();
        }

        @LeaderOnly("c")
        @Scheduled(fixedDelay = 300)
        void c() {
            ran();
        }

        private void ran() {
            Firing firing = CurrentFiring.get().orElseThrow();
            tokens.put(firing.job(), firing.fencingToken());
        }

        @LeaderOnly
        Mono<String> call(Mono<String> work) {
            return work;
        }

        @EventListener
        void granted(OnGrantedEvent event) {
            roles.add(event.getRole());
        }
    }

    private record Pod(ConfigurableApplicationContext context, RaftNode<?, ?> node, Jobs jobs, String address) {}

    @AfterEach
    void stop() {
        started.forEach(ConfigurableApplicationContext::close);
    }

    private Pod start(String roles) {
        String address = network.freeAddress();
        listed.add(address);
        Discovery discovery = () -> Mono.fromSupplier(() -> Set.copyOf(listed));
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.main.banner-mode=off",
                        "reactor-raft.address=" + address,
                        "reactor-raft.integration.roles=" + roles,
                        "reactor-raft.discovery.state-may-be-lost=true",
                        "reactor-raft.discovery.settle=1s")
                .initializers((GenericApplicationContext made) -> {
                    made.registerBean(Discovery.class, () -> discovery);
                    made.registerBean("jobs", Jobs.class, Jobs::new);
                    made.registerBean(
                            RaftNodeBuilderCustomizer.class, () -> builder -> builder.transports(network::transport));
                })
                .run();
        started.add(context);
        return new Pod(context, context.getBean(RaftNode.class), context.getBean(Jobs.class), address);
    }

    private static void await(String what, Callable<Boolean> reached) {
        Awaitility.await(what).atMost(Soon.LIMIT).ignoreExceptions().until(reached);
    }

    @Test
    void namedJobsSpreadOverNewInstancesAndAPlannedHandoverWaitsForACall() {
        Pod first = start("");
        await("the first instance has all jobs", () -> first.jobs.tokens().size() == 4);
        Pod second = start("");
        start("");
        await(
                "each instance has one named job",
                () -> JobApplication.jobs(first.context).values().stream()
                                .filter(job -> !job.id().equals("jobs.plain"))
                                .map(JobStatus::owner)
                                .filter(owner -> owner != null)
                                .distinct()
                                .count()
                        == 3);
        await(
                "three voters",
                () -> first.node.membership().members().stream()
                                .filter(member -> !member.learner())
                                .count()
                        == 3);
        await(
                "the first leads",
                () -> first.node.transferLeadership(first.node.id()).block() != null);

        Sinks.One<String> work = Sinks.one();
        await(
                "calls are taken",
                () -> first.jobs
                                .call(Mono.just("ran"))
                                .onErrorComplete(RaftException.NotLeader.class)
                                .block()
                        != null);
        CompletableFuture<String> call = first.jobs.call(work.asMono()).toFuture();
        CompletableFuture<Leadership> handover =
                first.node.transferLeadership(second.node.id()).toFuture();
        await(
                "no new calls",
                () -> first.jobs
                                .call(Mono.just("new"))
                                .onErrorComplete(RaftException.NotLeader.class)
                                .block()
                        == null);
        assertThat(first.node.status().leadership().leading()).isTrue();
        work.tryEmitValue("done").orThrow();
        assertThat(call).succeedsWithin(Soon.LIMIT).isEqualTo("done");
        assertThat(handover).succeedsWithin(Soon.LIMIT);
        await("the plain job follows", () -> second.jobs.tokens().containsKey("jobs.plain"));

        second.node.transferLeadership(first.node.id()).block(Soon.LIMIT);
        await(
                "calls are taken again",
                () -> first.jobs
                                .call(Mono.just("ran"))
                                .onErrorComplete(RaftException.NotLeader.class)
                                .block()
                        != null);
    }

    /** A member waits for ten seconds before it gives its group up, so only a campaign of full length has this test. */
    @FullCampaign
    @Test
    void jobsAndRolesGoOnInTheGroupThatFollowsALostMajority() throws Exception {
        Pod voter = start("");
        await("the voter has all jobs", () -> voter.jobs.tokens().size() == 4);
        Pod survivor = start("feed");
        assertThat(next(survivor.jobs.roles())).isEqualTo("feed");
        await("the survivor has a job", () -> !survivor.jobs.tokens().isEmpty());
        String formerId = survivor.node.id();

        network.cut(voter.node.id(), formerId);
        voter.context.close();
        listed.remove(voter.address);
        long highest = voter.jobs.tokens().values().stream().max(Long::compare).orElseThrow();

        assertThat(next(survivor.jobs.roles())).as("granted again").isEqualTo("feed");
        assertThat(survivor.node.id()).isNotEqualTo(formerId);
        survivor.jobs.tokens().clear();
        await("the survivor has all jobs", () -> survivor.jobs.tokens().size() == 4);
        assertThat(survivor.jobs.tokens().values()).allMatch(token -> token > highest);
    }
}
