package io.reactorraft.spring.boot;

import static io.reactorraft.spring.boot.FormPropertiesTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Election;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.client.ApplicationLeadership;
import io.reactorraft.spring.boot.internal.client.ClientProperties;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipStreams;
import io.reactorraft.testkit.TestRaft;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** A client whose server does not run. The starter of the client has the test against a real server. */
class RaftClientAutoConfigurationTest {
    private final String server = "127.0.0.1:" + FreePorts.one();
    private final ApplicationContextRunner client = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(allOfOurs()))
            .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
            .withPropertyValues("spring.application.name=orders", "reactor-raft.servers= " + server + " ,");

    static class Job {
        @LeaderOnly
        Mono<String> run(Mono<String> work) {
            return work;
        }
    }

    private static Class<?>[] allOfOurs() {
        return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.startsWith("io.reactorraft."))
                .map(name -> ClassUtils.resolveClassName(name, null))
                .toArray(Class<?>[]::new);
    }

    @Test
    void aClientStartsWithoutItsServersAndHasTheBeansForLocksAndLeadership() {
        client.withBean(Job.class)
                .withPropertyValues("reactor-raft.client.token=secret")
                .run(context -> {
                    assertThat(context)
                            .doesNotHaveBean(RaftNode.class)
                            .hasSingleBean(Coordination.class)
                            .hasSingleBean(RaftLeadership.class)
                            .hasSingleBean(LockProvider.class)
                            .hasSingleBean(LockRegistry.class);
                    assertThatThrownBy(() -> context.getBean(Job.class)
                                    .run(Mono.just("ran"))
                                    .block(Soon.LIMIT))
                            .isInstanceOf(RaftException.NotLeader.class);
                    assertThat(context.getBean(ClientProperties.class))
                            .asString()
                            .doesNotContain("secret");

                    Soon.until(
                            "health names the server",
                            () -> String.valueOf(
                                            RaftHealth.of(context).details().get("reason"))
                                    .contains(server));
                    assertThat(RaftHealth.of(context).status()).isEqualTo("OUT_OF_SERVICE");

                    SimpleMeterRegistry meters = new SimpleMeterRegistry();
                    context.getBean("raftClientMeters", MeterBinder.class).bindTo(meters);
                    assertThat(meters.get("raft.client.available").gauge().value())
                            .isZero();
                });
    }

    @Test
    void twoInstancesWithOneIdBothShowTheLeader() throws Exception {
        try (TestRaft raft = new TestRaft().part("coordination", Coordination::state)) {
            RaftNode<?, ?> node = raft.node();
            Election ofFirst = Coordination.of(node).leadership(ApplicationLeadership.NAME);
            Election ofSecond = Coordination.of(node).leadership(ApplicationLeadership.NAME);
            node.start().block(Soon.LIMIT);
            try (ApplicationLeadership first =
                            new ApplicationLeadership(() -> ofFirst, "default", node.id(), new LeadershipStreams());
                    ApplicationLeadership second =
                            new ApplicationLeadership(() -> ofSecond, "default", node.id(), new LeadershipStreams())) {
                first.stand();
                first.decided().block(Soon.LIMIT);
                second.stand();
                second.decided().block(Soon.LIMIT);
                assertThat(second.current().leaderId()).isEqualTo(node.id());
                assertThat(second.isLeader()).isFalse();

                first.withdraw();
                Soon.until("the second leads", second::isLeader);
            }
        }
    }

    @Test
    @Tag("slow")
    void theWorkOfALeadershipEndsWithItAndTheNextTermIsHigher() {
        try (TestRaft raft = new TestRaft().part("coordination", Coordination::state)) {
            RaftNode<?, ?> node = raft.node();
            Coordination coordination = Coordination.of(node);
            node.start().block(Soon.LIMIT);
            client.withBean(Job.class)
                    .withPropertyValues("reactor-raft.id=" + node.id())
                    .withBean(Coordination.class, () -> coordination)
                    .run(context -> {
                        ApplicationLeadership leadership = context.getBean(ApplicationLeadership.class);
                        Leadership first = Objects.requireNonNull(
                                leadership.changes().filter(Leadership::leading).blockFirst(Soon.LIMIT));
                        assertThat(first.term())
                                .isEqualTo(coordination
                                        .leadership(ApplicationLeadership.NAME)
                                        .grant()
                                        .orElseThrow()
                                        .fence());
                        CompletableFuture<String> endless =
                                context.getBean(Job.class).run(Mono.never()).toFuture();
                        assertThat(endless).isNotDone();

                        leadership.standBack();

                        assertThat(endless)
                                .failsWithin(Soon.LIMIT)
                                .withThrowableThat()
                                .withCauseInstanceOf(RaftException.OutcomeUnknown.class);
                        Soon.until(
                                "a later term",
                                () -> leadership.isLeader()
                                        && leadership.current().term() > first.term());
                    });
        }
    }

    @Test
    @Tag("slow")
    void aLeadershipThatIsGivenUpAsItBeginsIsFollowedByALaterTerm() {
        try (TestRaft raft = new TestRaft().part("coordination", Coordination::state)) {
            RaftNode<?, ?> node = raft.node();
            Coordination coordination = Coordination.of(node);
            node.start().block(Soon.LIMIT);
            try (ApplicationLeadership leadership = new ApplicationLeadership(
                    () -> coordination.leadership("orders"), "orders", node.id(), new LeadershipStreams())) {
                leadership.stand();

                StepVerifier.create(leadership
                                .changes()
                                .filter(Leadership::leading)
                                .map(Leadership::term)
                                .distinct()
                                .doOnNext(term -> leadership.standBack())
                                .take(100))
                        .expectNextCount(100)
                        .expectComplete()
                        .verify(Soon.LIMIT);
            }
        }
    }

    @Test
    void aLeadershipThatOtherWorkSharesComesBackAndStays() {
        try (TestRaft raft = new TestRaft().part("coordination", Coordination::state)) {
            RaftNode<?, ?> node = raft.node();
            Election election = Coordination.of(node).leadership("orders");
            node.start().block(Soon.LIMIT);
            Disposable otherWork = election.whileLeader(grant -> Mono.never()).subscribe();
            try (ApplicationLeadership leadership =
                    new ApplicationLeadership(() -> election, "orders", node.id(), new LeadershipStreams())) {
                leadership.stand();

                StepVerifier.create(
                                leadership.changes().map(Leadership::leading).skipWhile(leads -> !leads))
                        .expectNext(true)
                        .then(leadership::standBack)
                        .expectNext(false, true)
                        .expectNoEvent(Duration.ofMillis(200))
                        .thenCancel()
                        .verify(Soon.LIMIT);
            } finally {
                otherWork.dispose();
            }
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({
        "reactor-raft.members=n1=127.0.0.1:7001, members, makes this one a client, Remove reactor-raft.members",
        "reactor-raft.discovery.name=orders-raft, discovery.name, makes this one a client, Stop all instances",
        "spring.application.name=, namespace, neither is spring.application.name, Set spring.application.name",
        "reactor-raft.servers=http://127.0.0.1:8001, servers, http://127.0.0.1:8001, Correct reactor-raft.servers",
        "reactor-raft.ssl.bundle=none, ssl.bundle, no SSL bundle named 'none', spring.ssl.bundle"
    })
    void aWrongPropertyIsNamed(String line, String property, String reason, String action) {
        assertRefused(client.withPropertyValues(line), "reactor-raft." + property, reason, action);
    }

    @Test
    void aStateMachineWouldNotBeReplicated() {
        assertRefused(client.withBean("total", Total.class), "reactor-raft.servers", "'total'", "embed a node");
    }

    @Test
    void theStarterOfANodeLacksTheClient() {
        assertRefused(
                client.withClassLoader(new FilteredClassLoader(RaftClient.class)),
                "reactor-raft.servers",
                "reactor-raft-client",
                "reactor-raft-spring-boot-starter-client");
    }
}
