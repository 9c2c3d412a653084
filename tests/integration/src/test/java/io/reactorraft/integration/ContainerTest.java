package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member under the conditions of the container recipe in {@code server/raft-server/deploy}, without a container. */
@Tag("campaign")
class ContainerTest {

    private static final Path RECIPE = Path.of("../../server/raft-server/deploy/container/Containerfile");
    private static final Duration SOON = Duration.ofMinutes(2);

    /** The first argument is the only folder that can be written, the second one the user; the rest is the command. */
    private static final String READ_ONLY = """
            data=$1; user=$2; shift 2
            mount --bind "$data" "$data" || exit 90
            for point in $(awk '{print $5}' /proc/self/mountinfo | sort -u); do
              [ "$point" = "$data" ] || mount -o remount,bind,ro "$point"
            done
            touch /tmp/written 2>/dev/null && exit 91
            cd /
            exec setpriv --reuid "$user" --regid "$user" --clear-groups --no-new-privs env -i "$@"
            """;

    @TempDir
    Path directory;

    @Test
    void aReadOnlyRootNoHomeAndAnotherUserAreEnough() throws IOException {
        assumeTrue(mayMount(), "needs root and unshare");
        String recipe = Files.readString(RECIPE).replace("\\\n", "").replace("/app/", directory + "/");
        String user = only(recipe, "USER (\\d+):");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.copy(ServerProcess.JAR, directory.resolve("raft-server.jar"));
        build(only(recipe, "RUN (.*-Xshare:dump.*)"));
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.setAttribute(data, "unix:uid", Integer.valueOf(user));
        List<Integer> ports = FreePorts.find(2);
        Path certs = certificates(ports.get(0), user);
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "--propagation", "private"));
        command.addAll(List.of("sh", "-c", READ_ONLY, "sh", data.toString(), user));
        command.add("JAVA_TOOL_OPTIONS=" + only(recipe, "ENV JAVA_TOOL_OPTIONS=\"([^\"]*)\""));
        command.add("RAFT_DATA_DIR=" + data + "/" + only(recipe, "ENV RAFT_DATA_DIR=/data/(.*)"));
        command.addAll(List.of(Java.program(), "-Xshare:on")); // it ends if it cannot use the archive
        command.addAll(List.of(only(recipe, "ENTRYPOINT \\[\"java\", \"(.*)\"]").split("\", +\"")));
        command.addAll(
                List.of("serve", "--config", certs.resolve("n1/server.yaml").toString()));
        // The other two ports of that file may be taken.
        command.addAll(List.of("--http-listen", "127.0.0.1:0", "--peer-listen", "127.0.0.1:" + ports.get(1)));
        command.addAll(List.of("--initial-cluster", "n1=127.0.0.1:" + ports.get(1)));
        try (ServerProcess member = ServerProcess.run(directory.resolve("logs"), "n1", command)) {
            member.awaitOut(line -> line.startsWith("ready id=n1 "), SOON);
            JavaClientVisit.write(JavaClientVisit.secured("127.0.0.1:" + ports.get(0), certs.resolve("client")));
            member.signal("TERM");
            assertThat(member.awaitExit(SOON)).as(member.everything()).isZero();
            assertThat(member.errLines()).noneMatch(line -> line.startsWith("WARNING:"));
        }
    }

    private Path certificates(int portForJava, String owner) throws IOException {
        Path certs = directory.resolve("certs");
        InThisJvm.run(List.of("certs", "--out", certs.toString(), "n1=127.0.0.1:" + (portForJava - 2000)));
        try (Stream<Path> files = Files.walk(certs)) {
            for (Path each : files.toList()) {
                Files.setAttribute(each, "unix:uid", Integer.valueOf(owner));
            }
        }
        return certs;
    }

    private void build(String step) {
        String path = "PATH=" + Path.of(Java.program()).getParent() + ":" + System.getenv("PATH");
        try (ServerProcess shell =
                ServerProcess.run(directory.resolve("logs"), "build", List.of("env", path, "sh", "-c", step))) {
            assertThat(shell.awaitExit(SOON)).as(shell.everything()).isZero();
        }
    }

    private static String only(String recipe, String pattern) {
        Matcher found = Pattern.compile("(?m)^" + pattern).matcher(recipe);
        assertThat(found.find()).as(pattern).isTrue();
        return found.group(1);
    }

    private static boolean mayMount() {
        try {
            return new ProcessBuilder("unshare", "--mount", "setpriv", "--reuid", "10001", Java.program(), "-version")
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException notInstalled) {
            return false;
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }
}
