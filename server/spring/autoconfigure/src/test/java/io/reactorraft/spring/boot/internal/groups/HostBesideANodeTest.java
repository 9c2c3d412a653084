package io.reactorraft.spring.boot.internal.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftHealth;
import io.reactorraft.spring.boot.RaftHostAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.Total;
import io.reactorraft.spring.boot.internal.aot.FrozenChoices;
import io.reactorraft.spring.boot.internal.form.Runner;
import io.reactorraft.spring.boot.internal.form.TestWithoutGroup;
import io.reactorraft.spring.boot.internal.monitoring.RaftEndpoint;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.config.BeanDefinitionCustomizer;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application with a host keeps the node that it has had in release 0.6, and all that depends on this node. */
@Tag("slow")
class HostBesideANodeTest {
    @TempDir
    Path directory;

    private RaftHost host;

    @BeforeEach
    void buildHost() {
        host = Hosts.alone(directory);
    }

    @AfterEach
    void stopHost() {
        host.stop().block(Soon.LIMIT);
    }

    @Test
    void propertiesStillAskForTheStartersNode() {
        RaftNode<Void, Void> shard = host.group("shard").build();
        Hosts.application(host)
                .withBean(Total.class)
                .withPropertyValues(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
                        "reactor-raft.data-dir=" + directory.resolve("n1"))
                .run(context -> {
                    assertThat(Hosts.await(context, "UP").details())
                            .containsEntry("leader", "n1")
                            .containsEntry("groups", Map.of("UP", 1L));
                    assertThat(context.getBean(RaftEndpoint.class).status())
                            .containsEntry("id", "n1")
                            .containsKey("groups");
                    assertThat(context.getBean(Runner.class)).isInstanceOf(NodeRunner.class);

                    host.group("unstarted").build();
                    assertThat(RaftHealth.of(context).status()).isEqualTo("OUT_OF_SERVICE");
                });
        assertThat(shard.closed().block(Soon.LIMIT)).isNotNull();
    }

    @Test
    void aTestWithoutPropertiesStillGetsAGroupOfOne() {
        host.group("shard").build();
        Hosts.application(host)
                .withInitializer(context -> TestWithoutGroup.addTo(context.getBeanFactory()))
                .run(context -> {
                    assertThat(Hosts.await(context, "UP").details()).containsEntry("groups", Map.of("UP", 1L));
                    assertThat(context.getBean(Runner.class)).isInstanceOf(NodeRunner.class);
                });
    }

    @Test
    void theLogOfTheHostStaysOutOfTheMetersOfTheNodesLog() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        RaftNode<Void, Void> shard = host.group("shard").build();
        Hosts.application(host)
                .withBean(MeterRegistry.class, () -> meters)
                .withPropertyValues("reactor-raft.standalone=true")
                .run(context -> {
                    shard.ready().block(Soon.LIMIT);
                    Soon.until(
                            "its term",
                            () -> meters.find("raft.term").tag("group", "shard").gauge() != null);
                    assertThat(meters.find("raft.log.sync.duration").timer()).isNull();
                });
    }

    @ParameterizedTest
    @CsvSource({"orders, true, true", "orders, false, false", "node, false, true"})
    void theNodeBeanThatSpringPrefersBelongsToTheApplication(
            String name, boolean isPrimary, boolean isOtherACandidate) {
        BeanDefinitionCustomizer preferred = bean -> bean.setPrimary(isPrimary);
        BeanDefinitionCustomizer other = bean -> bean.setAutowireCandidate(isOtherACandidate);
        Hosts.application(host)
                .withBean(name, RaftNode.class, () -> host.group("orders").build(), preferred)
                .withBean("other", RaftNode.class, () -> host.group("other").build(), other)
                .run(context -> {
                    assertThat(Hosts.await(context, "UP").details()).containsEntry("groups", Map.of("UP", 2L));
                    assertThat(context.getBean(RaftLeadership.class).current().groupId())
                            .isEqualTo("orders");
                    assertThat(context.getBean(RaftEndpoint.class).status()).containsEntry("group", "orders");
                });
    }

    @Test
    void aChildContextLeavesTheHostOfItsParentRunning() {
        RaftNode<Void, Void> shard = host.group("shard").build();
        Hosts.application(host).run(parent -> {
            new ApplicationContextRunner()
                    .withParent(parent)
                    .withConfiguration(
                            AutoConfigurations.of(RaftAutoConfiguration.class, RaftHostAutoConfiguration.class))
                    .withPropertyValues("reactor-raft.standalone=true")
                    .run(child -> assertThat(child).hasNotFailed());
            shard.ready().block(Soon.LIMIT);
            assertThat(host.nodes().keySet()).containsExactly("shard");
        });
    }

    @Test
    void aBuildWithOnlyAHostRefusesAStartThatAsksForANode() {
        Hosts.application(host)
                .withBean(FrozenChoices.class, () -> new FrozenChoices(true, "HOST", true, false))
                .run(context -> assertThat(context).hasNotFailed())
                .withPropertyValues("reactor-raft.standalone=true")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("standalone: ahead-of-time"));
    }
}
