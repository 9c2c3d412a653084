package io.reactorraft.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A reader's folder and terminals. It does what the page says, except that free ports replace those of the page. */
final class Laptop implements AutoCloseable {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final List<String> PORTS = List.of("8080", "8081", "8082", "8083", "7001", "7002", "7003");
    private static final Pattern PORT = Pattern.compile("(?<=:)(" + String.join("|", PORTS) + ")\\b");

    private final List<Integer> freePorts = FreePorts.find(PORTS.size());
    private final List<Terminal> terminals = new ArrayList<>();
    private final Path folder;

    record Terminal(Process process, Path log) {
        String output() {
            try {
                return Files.readString(log);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        void awaitEnd() {
            process.onExit().orTimeout(10, TimeUnit.MINUTES).join();
        }

        /** As Ctrl-C, which a JVM in the background of a script would ignore. */
        void stop() {
            process.destroy();
            awaitEnd();
        }
    }

    Laptop(Path folder) throws IOException {
        this.folder = folder;
        String options = "-B -ntp " + System.getProperty("tutorial.maven.options", "");
        write(".mvn/maven.config", options.strip().replace(' ', '\n'));
        write(".curlrc", "silent\nnoproxy = *\n"); // Without a terminal, curl would print its progress.
    }

    static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + SOON.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(deadline - System.nanoTime() > 0, "waited in vain until " + what);
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
    }

    String withFreePorts(String text) {
        return PORT.matcher(text)
                .replaceAll(port -> freePorts.get(PORTS.indexOf(port.group())).toString());
    }

    void save(List<Page.Block> files) throws IOException {
        for (Page.Block each : files) {
            write(each.file(), each.language().equals("diff") ? patched(each) : withFreePorts(each.text()));
        }
    }

    private String patched(Page.Block diff) throws IOException {
        String text = Files.readString(folder.resolve(diff.file()));
        for (String hunk : diff.text().split("@@\n", -1)) {
            assertThat(text).containsOnlyOnce(without("+", hunk));
            text = text.replace(without("+", hunk), without("-", hunk));
        }
        return text;
    }

    private static String without(String sign, String hunk) {
        return hunk.lines()
                .filter(line -> !line.startsWith(sign))
                .map(line -> line.substring(1) + "\n")
                .collect(Collectors.joining());
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(folder.resolve(file).getParent());
        // Free ports have no common prefix, so each instance looks its own up.
        String ownPort = "${port-${instance}}\nport-1=%d\nport-2=%d\nport-3=%d"
                .formatted(freePorts.get(1), freePorts.get(2), freePorts.get(3));
        Files.writeString(folder.resolve(file), text.replace("808${instance}", ownPort));
    }

    Terminal start(String command) {
        Path log = folder.resolve(terminals.size() + "-" + command.split(" ", 2)[0] + ".log");
        // Bash replaces itself with a single command, so the process is the command's own.
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", withFreePorts(command))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        shell.environment().put("PATH", Java.home().resolve("bin") + File.pathSeparator + path());
        // Maven may inherit a collector in MAVEN_OPTS, and a JVM refuses two.
        String collector = command.startsWith("java ") ? "-XX:+UseSerialGC " : "";
        shell.environment().put("JDK_JAVA_OPTIONS", collector + "-XX:TieredStopAtLevel=1");
        shell.environment().put("CURL_HOME", folder.toString());
        try {
            terminals.add(new Terminal(shell.start(), log));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return terminals.get(terminals.size() - 1);
    }

    /** Answers the output, whatever the exit code is. */
    String run(String command) {
        Terminal terminal = start(command);
        terminal.awaitEnd();
        return terminal.output();
    }

    private static String path() {
        return System.getenv("PATH") + File.pathSeparator + "/usr/sbin";
    }

    static void assumeNginx() {
        assumeTrue(
                Stream.of(path().split(File.pathSeparator, -1))
                        .anyMatch(each -> Files.isExecutable(Path.of(each, "nginx"))),
                "nginx is not installed");
    }

    /** One process, with a short idle timeout. It names the instance behind each response, and keeps its files in the folder. */
    Terminal startNginx(String http) throws IOException {
        String temporary = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(each -> each + "_temp_path nginx-temp;")
                .collect(Collectors.joining());
        write("nginx.conf", """
                daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
                http { access_log off; proxy_read_timeout 8s; add_header X-Instance $upstream_addr; %s
                %s}
                """.formatted(temporary, withFreePorts(http)));
        return start("nginx -p \"$PWD\" -c nginx.conf -e stderr");
    }

    @Override
    public void close() {
        for (Terminal each : terminals) {
            if (each.process.isAlive()) {
                each.process.descendants().forEach(ProcessHandle::destroyForcibly);
                each.process.destroyForcibly().onExit().join();
            }
        }
    }
}
