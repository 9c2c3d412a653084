package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs of the README and of the page on many groups are compiled from their own text, and run in three processes. */
@Tag("slow")
class ReadmeProgramTest {

    private static final Path README = Path.of("../../README.md");

    private static final Path PAGES = Path.of("../../server/docs/embedding");

    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Test
    void helloLeadershipElectsALeader() throws IOException {
        compile("HelloLeadership", withFreePorts(blockWith("void main(", README)));
        List<ServerProcess> nodes = new ArrayList<>();
        try {
            for (String id : List.of("n1", "n2", "n3")) {
                nodes.add(ServerProcess.run(directory, id, command("HelloLeadership", id)));
            }
            for (ServerProcess node : nodes) {
                node.awaitOut(line -> line.contains("leaderId=n"), SOON);
            }
            assertThat(oneLeadsAndAllName(nodes))
                    .as("one leads and all name it")
                    .isTrue();
        } finally {
            nodes.forEach(ServerProcess::close);
        }
    }

    @Test
    @Tag("campaign")
    void eachProcessOfShardsComesToLeadTenGroups() throws IOException {
        compile("Counter", blockWith("class Counter ", PAGES.resolve("state-machines.md")));
        compile("Shards", withFreePorts(blockWith("class Shards ", PAGES.resolve("many-groups.md"))));
        List<ServerProcess> hosts = new ArrayList<>();
        try {
            for (String id : List.of("n1", "n2", "n3")) {
                hosts.add(ServerProcess.run(directory, id, command("Shards", id)));
            }
            RealNodes.await(
                    "that each process leads ten groups",
                    () -> hosts.stream().allMatch(host -> host.lastOutLine().endsWith(" leads 10 of 30 groups")));
        } finally {
            hosts.forEach(ServerProcess::close);
        }
    }

    /** The ports of the pages may be taken on this machine. */
    private static String withFreePorts(String source) {
        List<Integer> ports = FreePorts.find(3);
        return Pattern.compile("localhost:700([123])")
                .matcher(source)
                .replaceAll(port -> "localhost:" + ports.get(Integer.parseInt(port.group(1)) - 1));
    }

    /** Whether they come to agree; on a slow machine a first leader may be replaced before everyone has named it. */
    private static boolean oneLeadsAndAllName(List<ServerProcess> nodes) {
        long end = System.nanoTime() + SOON.toNanos();
        while (System.nanoTime() < end) {
            List<String> last = nodes.stream().map(ServerProcess::lastOutLine).toList();
            long leaders =
                    last.stream().filter(line -> line.contains("role=LEADER")).count();
            long named = last.stream()
                    .map(line -> line.replaceAll(".*leaderId=", ""))
                    .distinct()
                    .count();
            if (leaders == 1 && named == 1) {
                return true;
            }
            ServerProcess.pause();
        }
        return false;
    }

    /** The Java block of the page that has this text. */
    private static String blockWith(String text, Path page) throws IOException {
        Matcher blocks = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(page));
        while (blocks.find()) {
            if (blocks.group(1).contains(text)) {
                return blocks.group(1);
            }
        }
        throw new AssertionError(page + " shows no program with " + text);
    }

    private void compile(String name, String source) throws IOException {
        Path file = Files.writeString(directory.resolve(name + ".java"), source);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter said = new StringWriter();
        boolean done = compiler.getTask(
                        said,
                        null,
                        null,
                        List.of("-d", directory.toString(), "-cp", classPath()),
                        null,
                        compiler.getStandardFileManager(null, null, null).getJavaFileObjects(file.toFile()))
                .call();
        assertThat(done).as(said.toString()).isTrue();
    }

    /** As the README says: the class path, and no flag for the JVM. */
    private List<String> command(String program, String id) {
        return List.of(
                "sh",
                "-c",
                "cd '" + directory + "' && exec '" + Java.program() + "' -cp '" + classPath() + "' " + program + " "
                        + id);
    }

    private String classPath() {
        return directory + ":" + System.getProperty("java.class.path");
    }
}
