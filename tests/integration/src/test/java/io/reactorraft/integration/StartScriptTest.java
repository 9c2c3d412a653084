package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start script of {@code server/deploy}, called through a link. */
class StartScriptTest {

    private static final Path SCRIPT = Path.of("../../server/deploy/raft-server");
    private static final Duration SOON = Duration.ofMinutes(3);
    private static final String FROM_ARCHIVE = "io.reactorraft.server.RaftServer source: shared objects file";

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(2);

    /** With a large heap, Java has other pointers, and needs another archive. */
    @ParameterizedTest
    @ValueSource(strings = {"-Xmx1g", "-Xmx40g"})
    void laterStartsUseTheArchiveOfTheFirstOneUntilTheJarChanges(String heap) throws IOException {
        String options = "JAVA_OPTS=" + heap + " -Xlog:class+load";
        Path jar = install("programs");
        try (ServerProcess first = serve(options)) {
            long end = System.nanoTime() + SOON.toNanos();
            while (!hasArchive() && System.nanoTime() < end) {
                ServerProcess.pause();
            }
            assertThat(hasArchive())
                    .as(Files.readString(cache().resolve("last.log")))
                    .isTrue();
            stop(first);
        }
        try (ServerProcess second = serve(options)) {
            assertThat(second.outLines()).anyMatch(line -> line.contains(FROM_ARCHIVE));
            stop(second);
        }
        Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
        try (ServerProcess third = run(List.of(options), "--version")) {
            assertThat(third.awaitExit(SOON)).as(third.everything()).isZero();
            assertThat(third.outLines()).isNotEmpty().noneMatch(line -> line.contains(FROM_ARCHIVE));
        }
    }

    @Test
    void aMemberNeedsNoCache() throws IOException {
        install("my programs");
        Files.createFile(cache());
        try (ServerProcess member = serve("JAVA_OPTS=")) {
            stop(member);
        }
    }

    @Test
    void whatIsMissingIsNamed() throws IOException {
        Path jar = install("my programs");
        try (ServerProcess withoutJava = run(List.of("JAVA_HOME=" + directory), "serve")) {
            assertThat(withoutJava.awaitExit(SOON)).isEqualTo(2);
            assertThat(withoutJava.errLines()).singleElement().asString().contains("bin/java was not found");
        }
        Files.delete(jar);
        try (ServerProcess withoutJar = run(List.of(), "serve")) {
            assertThat(withoutJar.awaitExit(SOON)).isEqualTo(2);
            assertThat(withoutJar.errLines()).singleElement().asString().contains("raft-server.jar is missing");
        }
    }

    /** Answers where the jar lies. */
    private Path install(String name) throws IOException {
        Path folder = Files.createDirectory(directory.resolve(name));
        Path script = Files.copy(SCRIPT, folder.resolve("raft-server"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.createSymbolicLink(directory.resolve("link"), script);
        return Files.copy(ServerProcess.JAR, folder.resolve("raft-server.jar"));
    }

    private ServerProcess serve(String variable) {
        ServerProcess member = run(
                List.of(variable, "CLASS_ARCHIVE_SECONDS=5"),
                "serve",
                "--id=n1",
                "--data-dir=" + directory.resolve("data * of n1"),
                "--http-listen=127.0.0.1:" + ports.get(0),
                "--initial-cluster=n1=127.0.0.1:" + ports.get(1));
        try {
            member.awaitOut(line -> line.contains("ready id=n1 "), SOON);
            return member;
        } catch (AssertionError | RuntimeException notReady) {
            member.close();
            throw notReady;
        }
    }

    private ServerProcess run(List<String> variables, String... arguments) {
        List<String> command = new ArrayList<>(List.of("env", "JAVA_HOME=" + System.getProperty("java.home")));
        command.add("CACHE_DIRECTORY=" + cache());
        command.addAll(variables);
        command.add(directory.resolve("link").toString());
        command.addAll(List.of(arguments));
        return ServerProcess.run(directory.resolve("logs"), "n1", command);
    }

    /** The signal reaches Java, and the exit code is Java's. */
    private static void stop(ServerProcess member) {
        member.signal("TERM");
        assertThat(member.awaitExit(SOON)).as(member.everything()).isZero();
    }

    private boolean hasArchive() throws IOException {
        try (Stream<Path> files = Files.list(cache())) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith("classes-"));
        }
    }

    private Path cache() {
        return directory.resolve("my cache");
    }
}
