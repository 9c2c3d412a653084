package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.reactorraft.RaftNode;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GeneratedFiles;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.javapoet.ClassName;

/** When files and ports are open, and what is left once they should not be. */
class LifecycleTest {
    private static final int RESTARTS = 20;

    @TempDir
    Path directory;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(RaftAutoConfiguration.class)
    static class Member {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(RaftAutoConfiguration.class)
    static class Broken {
        @Bean
        String broken(RaftNode<?, ?> node) {
            throw new IllegalStateException("broken with " + node.id());
        }
    }

    private String[] properties() throws IOException {
        return new String[] {
            "reactor-raft.id=n1",
            "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
            "reactor-raft.data-dir=" + directory.resolve("n1"),
            "spring.main.banner-mode=off"
        };
    }

    private static ConfigurableApplicationContext run(Class<?> source, String... properties) {
        return new SpringApplicationBuilder(source)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(properties)
                .run();
    }

    /** The thread of a coordination ends 10 s after its last task. */
    @BeforeEach
    void awaitTheEndOfEarlierTests() throws Exception {
        Soon.until("threads of earlier tests have ended", () -> threads().isEmpty());
    }

    private static Set<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("raft"))
                .filter(name -> !name.matches("raft-(client|dns)-.*")) // the whole process shares these
                .collect(Collectors.toSet());
    }

    private static boolean isKeptAlive() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().startsWith("raft") && !thread.isDaemon());
    }

    /** Without a web server, nothing else would keep it. */
    @Test
    void theProcessLivesAsLongAsItsNodeUnlessItIsAJob() throws Exception {
        try (ConfigurableApplicationContext context = run(Member.class, properties())) {
            assertThat(context.isRunning()).isTrue();
            assertThat(isKeptAlive()).isTrue();
        }
        Soon.until("the process may end", () -> !isKeptAlive());
        String[] job = Stream.concat(Stream.of(properties()), Stream.of("spring.main.keep-alive=false"))
                .toArray(String[]::new);
        try (ConfigurableApplicationContext context = run(Member.class, job)) {
            assertThat(context.isRunning()).isTrue();
            assertThat(isKeptAlive()).isFalse();
        }
    }

    private long openFiles() throws IOException {
        Path descriptors = Path.of("/proc/self/fd");
        if (!Files.isDirectory(descriptors)) {
            return 0;
        }
        try (Stream<Path> open = Files.list(descriptors)) {
            return open.filter(file -> leadsTo(file, directory)).count();
        }
    }

    private static boolean leadsTo(Path link, Path below) {
        try {
            return Files.readSymbolicLink(link).startsWith(below);
        } catch (IOException closed) {
            return false;
        }
    }

    @Tag("campaign")
    @Test
    void manyRestartsInOneProcessLeaveNothingBehind() throws Exception {
        String[] properties = properties();
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
        Thread main = Thread.currentThread();
        ClassLoader own = main.getContextClassLoader();
        for (int i = 0; i < RESTARTS; i++) {
            // As the developer tools do: each start has a class loader of its own.
            URLClassLoader loader = new URLClassLoader(new URL[0], own);
            loaders.add(new WeakReference<>(loader));
            main.setContextClassLoader(loader);
            run(Member.class, properties).close();
            main.setContextClassLoader(own);
            loader.close();
        }
        Soon.until("files are closed", () -> openFiles() == 0);
        Soon.until("threads have ended", () -> threads().isEmpty());
        for (int tries = 0; tries < 20 && loaders.stream().anyMatch(each -> each.get() != null); tries++) {
            System.gc();
        }
        // The thread of Reactor that the first start made keeps its loader.
        assertThat(loaders.stream().filter(each -> each.get() != null).count()).isLessThanOrEqualTo(1);
    }

    @Test
    @Tag("slow")
    void aStoppedContextDoesNotGoOnWithoutItsNode() throws IOException {
        try (ConfigurableApplicationContext context = run(Member.class, properties())) {
            context.stop();
            assertThatExceptionOfType(RuntimeException.class)
                    .isThrownBy(context::start)
                    .withStackTraceContaining("cannot start again");
        }
    }

    @Test
    @Tag("slow")
    void aLibraryDoesNotWarnAtEachStartUnlessTheApplicationWantsItTo() throws IOException {
        String[] properties = properties();
        LoggingSystem levels = LoggingSystem.get(getClass().getClassLoader());
        run(Member.class, properties).close();
        assertThat(Objects.requireNonNull(levels.getLoggerConfiguration("net.openhft.affinity"))
                        .getEffectiveLevel())
                .isEqualTo(LogLevel.ERROR);
        new SpringApplicationBuilder(Member.class)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .run("--logging.level.net.openhft.affinity=info")
                .close();
        assertThat(levels.getLoggerConfiguration("net.openhft.affinity").getEffectiveLevel())
                .isEqualTo(LogLevel.INFO);
    }

    @Test
    void aFailedRefreshOpensNothing() throws IOException {
        String[] properties = properties();
        assertThatExceptionOfType(RuntimeException.class).isThrownBy(() -> run(Broken.class, properties));
        assertThat(directory).isEmptyDirectory();
        assertThat(threads()).isEmpty();
    }

    @Test
    @Tag("slow")
    void processingAheadOfTimeOpensNothing() throws IOException {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of(properties()).applyTo(context);
            context.register(Member.class);
            InMemoryGeneratedFiles files = new InMemoryGeneratedFiles();
            DefaultGenerationContext generation = new DefaultGenerationContext(
                    new NameGenerator(ClassName.get(getClass().getPackageName(), "Application")), files);
            new ApplicationContextAotGenerator().processAheadOfTime(context, generation);
            generation.writeGeneratedContent();
            assertThat(files.getGeneratedFiles(GeneratedFiles.Kind.SOURCE)).isNotEmpty();
        }
        assertThat(directory).isEmptyDirectory();
        assertThat(threads()).isEmpty();
    }
}
