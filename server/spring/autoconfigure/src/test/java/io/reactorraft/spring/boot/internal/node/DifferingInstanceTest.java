package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftHostAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.internal.groups.HostRunner;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The first release accepts numbers up to 4, and a later release applies its log. */
@Tag("slow")
class DifferingInstanceTest {

    @TempDir
    Path directory;

    private int port;

    @BeforeEach
    void firstRelease() throws IOException {
        port = FreePorts.one();
        try (ConfigurableApplicationContext first = run("limit=4")) {
            node(first).ready().then(node(first).propose(3L)).block(Soon.LIMIT);
        }
    }

    @Test
    void anInstanceThatDecidesOtherwiseRefusesTraffic() throws Exception {
        try (ConfigurableApplicationContext second = run("limit=2")) {
            Soon.until("it refuses traffic", () -> readiness(second) == ReadinessState.REFUSING_TRAFFIC);

            assertThat(second.getBean(NodeRunner.class).health().details())
                    .containsEntry("reason", "this instance decides commands otherwise than its group");
        }
    }

    @Test
    void thePropertyLetsItServeWithAnAlarm() throws Exception {
        try (ConfigurableApplicationContext second = run("limit=2", "reactor-raft.halt-on-other-outcome=false")) {
            Soon.until("the alarm", () -> alarms(second).contains(Alarm.Kind.OUTCOME_DIFFERS));

            assertThat(node(second).ready().then(node(second).propose(1L)).block(Soon.LIMIT))
                    .isNotNull();
            assertThat(second.getBean(DifferingInstance.class).differs()).isFalse();
        }
    }

    @Test
    void anotherHaltLeavesTheReadinessAlone() throws Exception {
        try (ConfigurableApplicationContext second = run("limit=4")) {
            node(second)
                    .ready()
                    .then(node(second).propose(-1L))
                    .onErrorComplete()
                    .block(Soon.LIMIT);
            Soon.until("the halt", () -> alarms(second).contains(Alarm.Kind.APPLIER_HALTED));

            assertThat(second.getBean(DifferingInstance.class).differs()).isFalse();
            assertThat(readiness(second)).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
        }
    }

    @Test
    void aShardThatDecidesOtherwiseRefusesTrafficToo() throws Exception {
        try (ConfigurableApplicationContext second = new SpringApplicationBuilder(WithHost.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties("port=" + port, "directory=" + directory, "spring.main.banner-mode=off")
                .run()) {
            Soon.until("it refuses traffic", () -> readiness(second) == ReadinessState.REFUSING_TRAFFIC);

            assertThat(second.getBean(HostRunner.class).health().details())
                    .containsEntry(
                            "reason",
                            "group 'default' is DOWN: this instance decides commands otherwise than its group");
        }
    }

    /** The later release has moved its group to a host. */
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftHostAutoConfiguration.class,
        ApplicationAvailabilityAutoConfiguration.class
    })
    static class WithHost {
        @Bean
        RaftHost host(Environment environment) {
            RaftHost host = RaftHost.builder("n1")
                    .members("n1=127.0.0.1:" + environment.getRequiredProperty("port"))
                    .dataDir(Path.of(environment.getRequiredProperty("directory")))
                    .build();
            host.group("default", new Limited(2)).build();
            return host;
        }
    }

    private ConfigurableApplicationContext run(String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + port,
                        "reactor-raft.data-dir=" + directory,
                        "spring.main.banner-mode=off")
                .properties(properties)
                .run();
    }

    @SuppressWarnings("unchecked")
    private static RaftNode<Long, Long> node(ConfigurableApplicationContext context) {
        return context.getBean(RaftNode.class);
    }

    private static List<Alarm.Kind> alarms(ConfigurableApplicationContext context) {
        return node(context).status().alarms().stream().map(Alarm::kind).toList();
    }

    private static ReadinessState readiness(ConfigurableApplicationContext context) {
        return context.getBean(ApplicationAvailability.class).getReadinessState();
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({RaftAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class})
    static class Application {
        @Bean
        Limited limited(Environment environment) {
            return new Limited(environment.getRequiredProperty("limit", Long.class));
        }
    }

    record Limited(long limit) implements StateMachine<Long, Long> {
        @Override
        public Codec<Long> commandCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }

        @Override
        public Long apply(Committed<Long> entry) {
            if (entry.command() < 0) {
                throw new IllegalStateException("a bug");
            }
            if (entry.command() > limit) {
                throw new RaftException.Rejected("too many");
            }
            return entry.command();
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(Codec.int64().encode(0L));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.then();
        }
    }
}
