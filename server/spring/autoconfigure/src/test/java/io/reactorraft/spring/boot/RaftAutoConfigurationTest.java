package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Ending;
import io.reactorraft.Leadership;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Mono;

/** The node with real ports and directories. */
class RaftAutoConfigurationTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private ApplicationContextRunner member;

    record Voters(RaftNode<Void, Void> node) {}

    record Adder(RaftNode<Long, Long> node, Total total) {}

    record Writer(RaftNode<String, String> node) {}

    @BeforeEach
    void member() throws IOException {
        member = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftAutoConfiguration.class))
                .withPropertyValues(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
                        "reactor-raft.data-dir=" + directory.resolve("n1"));
    }

    @Test
    void threePropertiesGiveANodeThatLeadsAndEndsWithTheApplication() {
        member.withBean(Voters.class).run(context -> {
            RaftNode<Void, Void> node = context.getBean(Voters.class).node();
            assertThat(node.leadership().filter(Leadership::leading).blockFirst(SOON))
                    .isNotNull();
            context.close();
            assertThat(node.closed().block(SOON)).isEqualTo(Ending.STOPPED);
        });
    }

    /** An application may have a class RaftConfig with its own beans. */
    @Test
    @Tag("slow")
    void theNodeIsTunedByWhatIsSetAndByNothingElse() {

        member.withBean("raftConfig", Total.class).run(context -> {
            assertThat(context.getBean(RaftConfig.class)).isSameAs(RaftConfig.defaults());
        });
        member.withPropertyValues("reactor-raft.tuning.slowSync=3s")
                .run(context ->
                        assertThat(context.getBean(RaftConfig.class).slowSync()).isEqualTo(Duration.ofSeconds(3)));
        PropertySourcesPlaceholderConfigurer file = new PropertySourcesPlaceholderConfigurer();
        Properties values = new Properties();
        values.setProperty("reactor-raft.tuning.slow-sync", "4s");
        file.setProperties(values);
        member.withBean(PropertySourcesPlaceholderConfigurer.class, () -> file)
                .run(context ->
                        assertThat(context.getBean(RaftConfig.class).slowSync()).isEqualTo(Duration.ofSeconds(4)));
    }

    @Test
    void theStateMachineOfTheApplicationIsReplicated() {
        member.withBean(Total.class).withBean(Adder.class).run(context -> {
            Adder adder = context.getBean(Adder.class);
            Mono<Long> sum = adder.node().ready().then(adder.node().propose(5L)).map(Applied::result);
            assertThat(sum.block(SOON)).isEqualTo(5);
            assertThat(adder.node().read(adder.total()::value).block(SOON)).isEqualTo(5);
        });
    }

    @Test
    void aNodeOfOtherTypesIsNotInjected() {
        member.withBean(Total.class)
                .withBean(Writer.class)
                .run(context ->
                        assertThat(context).getFailure().hasRootCauseInstanceOf(NoSuchBeanDefinitionException.class));
    }

    record Counting(RaftNode<Long, Long> node) {}

    @Configuration(proxyBeanMethods = false)
    static class OwnNode {
        @Bean
        RaftNode<Long, Long> raftNode(Environment environment) throws IOException {
            return RaftNode.builder("own", new Total())
                    .members("own=127.0.0.1:" + FreePorts.one())
                    .dataDir(Path.of(environment.getRequiredProperty("own.directory")))
                    .build();
        }
    }

    /** It may have the name of ours, and a state machine that is no bean. */
    @Test
    void aNodeOfTheApplicationsOwnKeepsItsTypes() {
        member.withPropertyValues("own.directory=" + directory.resolve("own"))
                .withUserConfiguration(OwnNode.class)
                .withBean(Counting.class)
                .run(context ->
                        assertThat(context.getBean(Counting.class).node().id()).isEqualTo("own"));
    }
}
