package io.reactorraft.spring.boot.internal.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftHealth;
import io.reactorraft.spring.boot.RaftHealthAutoConfiguration;
import io.reactorraft.spring.boot.RaftHostAutoConfiguration;
import io.reactorraft.spring.boot.RaftMetricsAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.Total;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import reactor.core.publisher.Flux;

/** The Spring shards of the page on many groups, compiled from its text, in three applications. */
@Tag("slow")
class DocumentedHostTest {
    private static final Path PAGE = Path.of("../../docs/embedding/many-groups.md");

    private final List<Integer> ports = FreePorts.find(3);
    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();
    private final List<String> ledWhileBeansWereDestroyed = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        applications.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void theShardsStartHandOverAndTellOfALostMajority() throws Exception {
        try (URLClassLoader shown = compile()) {
            ConfigurableApplicationContext first = start("n1", shown);
            assertThat(RaftHealth.of(first).details()).containsEntry("groups", Map.of("OUT_OF_SERVICE", 8L));
            ConfigurableApplicationContext second = start("n2", shown);
            ConfigurableApplicationContext third = start("n3", shown);
            for (ConfigurableApplicationContext each : applications) {
                Hosts.await(each, "UP");
            }
            Soon.until("the first leads all", () -> {
                Flux.fromIterable(nodes(first))
                        .flatMap(node -> node.transferLeadership("n1").onErrorComplete())
                        .blockLast(Soon.LIMIT);
                return led(first).size() == 8;
            });
            assertThat(first.getBean(MeterRegistry.class)
                            .find("raft.has.leader")
                            .gauges())
                    .hasSize(8);

            first.close();
            assertThat(ledWhileBeansWereDestroyed).isEmpty();
            Hosts.await(second, "UP");

            third.close();
            Soon.until(
                    "the reason",
                    () -> String.valueOf(RaftHealth.of(second).details().get("reason"))
                            .endsWith("cannot be reached: n1 at " + address(0) + ", n3 at " + address(2)));
        }
    }

    private static Collection<RaftNode<?, ?>> nodes(ConfigurableApplicationContext application) {
        return application.getBean(RaftHost.class).nodes().values();
    }

    private static List<String> led(ConfigurableApplicationContext application) {
        return led(application.getBean(RaftHost.class));
    }

    private static List<String> led(RaftHost host) {
        return host.nodes().values().stream()
                .filter(node -> node.status().leadership().leading())
                .map(RaftNode::groupId)
                .toList();
    }

    private String address(int member) {
        return "127.0.0.1:" + ports.get(member);
    }

    private ConfigurableApplicationContext start(String id, ClassLoader shown) throws ClassNotFoundException {
        ConfigurableApplicationContext started = new SpringApplicationBuilder(
                        new DefaultResourceLoader(shown), shown.loadClass("Shards"), Starter.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(MeterRegistry.class, SimpleMeterRegistry::new);
                    context.registerBean("witness", DisposableBean.class, () -> {
                        RaftHost host = context.getBean(RaftHost.class);
                        return () -> ledWhileBeansWereDestroyed.addAll(led(host));
                    });
                })
                .properties(
                        "spring.main.banner-mode=off",
                        "shards.id=" + id,
                        "shards.members=n1=" + address(0) + ",n2=" + address(1) + ",n3=" + address(2),
                        "shards.dir=" + directory.resolve(id))
                .run();
        applications.add(started);
        return started;
    }

    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftHostAutoConfiguration.class,
        RaftMetricsAutoConfiguration.class,
        RaftHealthAutoConfiguration.class
    })
    static class Starter {}

    private URLClassLoader compile() throws IOException {
        String block = Stream.of(Files.readString(PAGE).split("```(java)?\n", -1))
                .filter(each -> each.contains("@Configuration\nclass Shards "))
                .findFirst()
                .orElseThrow();
        Path source =
                Files.writeString(directory.resolve("Shards.java"), block.replace("Counter", Total.class.getName()));
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        String classes = System.getProperty("java.class.path");
        int exit = ToolProvider.getSystemJavaCompiler()
                .run(null, said, said, "-proc:none", "-parameters", "-cp", classes, source.toString());
        assertThat(exit).as(said.toString(StandardCharsets.UTF_8)).isZero();
        return new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
    }
}
