package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start script of {@code server/raft-server/deploy}, called through a link. */
@Tag("campaign")
class StartScriptTest {

    private static final Path SCRIPT = Path.of("../../server/raft-server/deploy/raft-server");
    private static final Duration SOON = Duration.ofMinutes(3);
    private static final String FROM_ARCHIVE = "io.reactorraft.server.RaftServer source: shared objects file";

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(2);
    private Path javaHome = Java.home();

    /** The script makes its archive at the lowest priority. Beside other tests that takes minutes, so this {@code nice} lowers nothing. */
    @BeforeEach
    void replaceNice() throws IOException {
        Path nice = Files.createDirectory(directory.resolve("bin")).resolve("nice");
        Files.writeString(nice, "#!/bin/sh\n[ \"$1 $2\" = '-n 19' ] && shift 2 && exec \"$@\"\n");
        assertThat(nice.toFile().setExecutable(true)).isTrue();
    }

    /** With a large heap, Java has other pointers, and needs another archive. */
    @ParameterizedTest
    @ValueSource(strings = {"-Xmx1g", "-Xmx40g"})
    void laterStartsUseTheArchiveOfTheFirstOneUntilTheJarChanges(String heap) throws IOException {
        String options = "JAVA_OPTS=" + heap + " -XX:TieredStopAtLevel=1 -Xlog:class+load";
        Path jar = install("programs");
        try (ServerProcess first = serve(options)) {
            awaitArchive();
            stop(first);
        }
        try (ServerProcess second = serve(options)) {
            assertThat(second.outLines()).anyMatch(line -> line.contains(FROM_ARCHIVE));
            stop(second);
        }
        Path archive = archive("classes-").orElseThrow();
        byte[] whole = Files.readAllBytes(archive);
        byte[] damaged = whole.clone();
        Arrays.fill(damaged, 1 << 16, damaged.length, (byte) 0);
        assertThat(archive.toFile().setWritable(true)).isTrue();
        Files.write(archive, damaged);
        assertStartsWithoutArchive(options);
        Files.write(archive, whole);
        Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
        assertStartsWithoutArchive(options);
    }

    @Test
    void aShortCommandThatGotAnAnswerMakesTheArchiveForTheNextOnes() throws IOException {
        install("programs");
        try (ServerProcess member = serve("JAVA_OPTS=-Xshare:auto -XX:TieredStopAtLevel=1")) {
            assertThat(usesArchive("get", "--help")).isFalse();
            long end = System.nanoTime() + SOON.toNanos();
            while (Files.exists(cache().resolve("commands.attempt")) && System.nanoTime() < end) {
                ServerProcess.pause();
            }
            assertThat(usesArchive("put", "a", "1")).isFalse();
            awaitArchive("commands-", "commands.log");
            assertThat(usesArchive("get", "a")).isTrue();
            stop(member);
        }
    }

    private boolean usesArchive(String... command) {
        List<String> variables =
                List.of("JAVA_OPTS=-Xlog:class+load", "RAFT_TIMEOUT=60s", "RAFT_ENDPOINTS=127.0.0.1:" + ports.get(0));
        try (ServerProcess ran = run(variables, command)) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isZero();
            return ran.outLines().stream().anyMatch(line -> line.contains(FROM_ARCHIVE));
        }
    }

    private void assertStartsWithoutArchive(String options) {
        try (ServerProcess ran = run(List.of(options), "--version")) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isZero();
            assertThat(ran.outLines()).isNotEmpty().noneMatch(line -> line.contains(FROM_ARCHIVE));
        }
    }

    @Test
    void theArchiveFitsCompactHeaders() throws IOException {
        install("programs");
        String options = "JAVA_OPTS=-XX:+UseCompactObjectHeaders -XX:TieredStopAtLevel=1 -Xlog:class+load";
        try (ServerProcess first = serve(options)) {
            awaitArchive();
            stop(first);
        }
        try (ServerProcess second = run(List.of(options), "--version")) {
            assertThat(second.awaitExit(SOON)).as(second.everything()).isZero();
            assertThat(second.outLines()).anyMatch(line -> line.contains(FROM_ARCHIVE));
        }
    }

    @Test
    void anArchiveOfTheUserLeavesOursOut() throws IOException {
        install("programs");
        try (ServerProcess ran = run(List.of("JDK_JAVA_OPTIONS=-XX:AOTCache=none.aot"), "serve", "--help")) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isZero();
            assertThat(cache()).doesNotExist();
        }
    }

    /** {@code /proc} stands for a disk without an inode: root may write there, and can make no file. */
    @Test
    void aCacheThatTakesNoFilesIsLeftOut() throws IOException {
        install("programs");
        Files.createSymbolicLink(cache(), Path.of("/proc/self/task"));
        try (ServerProcess ran = run(List.of(), "serve", "--help")) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isZero();
            assertThat(ran.errLines()).isEmpty();
        } finally {
            Files.delete(cache());
        }
    }

    @Test
    void aWarningOfJavaIsNoPartOfTheResult() throws IOException {
        install("programs");
        String warns = "JAVA_OPTS=-XX:+UseSerialGC -Xms64m -Xmx64m -Xmn128m";
        try (ServerProcess ran = run(List.of(warns), "--version")) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isZero();
            assertThat(ran.outLines()).singleElement().asString().startsWith("raft-server ");
            assertThat(ran.errLines()).anyMatch(line -> line.contains("[warning]"));
        }
    }

    /** The command of {@code lock} inherits them. A Java that prints its environment stands for both. */
    @Test
    void theVariablesOfTheUserStayAsTheyAre() throws IOException {
        install("programs");
        javaHome = directory.resolve("java");
        Path java = Files.createDirectories(javaHome.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\nexec env\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        List<String> variables = Stream.of("archive", "cache", "command", "found", "jar", "java", "list", "options")
                .map(name -> name + "=mine")
                .toList();
        try (ServerProcess ran = run(variables, "lock", "backup", "./backup.sh")) {
            assertThat(ran.awaitExit(SOON)).as(ran.everything()).isZero();
            assertThat(ran.outLines()).containsAll(variables);
        }
    }

    @Test
    void aMemberWhoseJarIsOverwrittenEnds() throws IOException {
        Path jar = install("programs");
        try (ServerProcess member = serve("JAVA_OPTS=-Xshare:auto -XX:TieredStopAtLevel=1")) {
            Files.write(jar, new byte[1 << 20]);
            assertThat(member.awaitExit(SOON)).as(member.everything()).isEqualTo(1);
            assertThat(member.errLines()).anyMatch(line -> line.contains("the jar was overwritten"));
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
        List<String> command = new ArrayList<>(List.of("env", "JAVA_HOME=" + javaHome));
        command.add("CACHE_DIRECTORY=" + cache());
        command.add("PATH=" + directory.resolve("bin") + ":" + System.getenv("PATH"));
        command.addAll(variables);
        command.add(directory.resolve("link").toString());
        command.addAll(List.of(arguments));
        return ServerProcess.run(directory.resolve("logs"), "n1", command);
    }

    /** The signal reaches Java, and the exit code is Java's. */
    private static void stop(ServerProcess member) {
        member.signal("TERM");
        assertThat(member.awaitExit(SOON)).as(member.everything()).isZero();
        assertThat(member.errLines()).noneMatch(line -> line.startsWith("WARNING:"));
    }

    private void awaitArchive() throws IOException {
        awaitArchive("classes-", "last.log");
    }

    private void awaitArchive(String prefix, String log) throws IOException {
        long end = System.nanoTime() + SOON.toNanos();
        while (archive(prefix).isEmpty() && System.nanoTime() < end) {
            ServerProcess.pause();
        }
        assertThat(archive(prefix)).as(Files.readString(cache().resolve(log))).isPresent();
    }

    private Optional<Path> archive(String prefix) throws IOException {
        try (Stream<Path> files = Files.list(cache())) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .findAny();
        }
    }

    private Path cache() {
        return directory.resolve("my cache");
    }
}
