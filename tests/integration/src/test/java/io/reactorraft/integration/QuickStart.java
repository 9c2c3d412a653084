package io.reactorraft.integration;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.launcher.Serve;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How tests start a server's jar. The slow tests and the campaigns do so hundreds of times, and an archive of its classes halves the work of
 * a start. The first JVM that needs the archive makes it for all others. The quick tests start too few servers to pay for it.
 */
final class QuickStart {
    private static final Java JAVA = Java.quick().with("-Xmx256m");
    private static final Map<Path, List<String>> COMMANDS = new ConcurrentHashMap<>();

    private final Path jar;
    private final Path folder;
    private final Java archived;

    private QuickStart(Path jar) {
        this.jar = jar;
        folder = jar.resolveSibling("quick-start");
        archived = JAVA.with("-XX:SharedArchiveFile=" + folder.resolve("server.jsa"));
    }

    /** {@code java … -jar raft-server.jar} of this build, to which arguments are added. */
    static List<String> jar() {
        return of(ServerProcess.JAR);
    }

    /** The same for the server of any build. */
    static List<String> of(Path jar) {
        return COMMANDS.computeIfAbsent(jar.toAbsolutePath().normalize(), each -> new QuickStart(each).command());
    }

    private List<String> command() {
        if (!Boolean.getBoolean("raft.class.archive")) {
            return List.copyOf(JAVA.running(jar));
        }
        try (FileChannel lock = FileChannel.open(jar.resolveSibling("quick-start.lock"), CREATE, WRITE)) {
            lock.lock();
            provideArchive();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return List.copyOf(archived.with("-Xlog:cds=off").running(jar));
    }

    private void provideArchive() throws IOException {
        Path madeFor = folder.resolve("made-for.txt");
        String present = JAVA.running(jar) + " " + Runtime.version() + " " + Files.getLastModifiedTime(jar);
        if (Files.exists(madeFor) && Files.readString(madeFor).equals(present)) {
            return;
        }
        Folders.delete(Files.createDirectories(folder));
        Files.createDirectories(folder);
        Path classes = Files.write(folder.resolve("classes.list"), usualClasses());

        run(archived.command("-Xshare:dump", "-XX:SharedClassListFile=" + classes, "-cp", jar.toString()));
        // Without this flag, Java passes over an archive that does not fit, and the tests only get slow.
        run(archived.with("-Xshare:on").running(jar, "--version"));
        Files.writeString(madeFor, present);
    }

    /** What a server and a command load for a write. */
    private List<String> usualClasses() throws IOException {
        Path ofServer = folder.resolve("server.list");
        Path ofCommand = folder.resolve("command.list");
        String peer = "127.0.0.1:" + FreePorts.one();
        String http = "127.0.0.1:" + FreePorts.one();
        List<String> serve = new Serve("quick-start", "n1", folder.resolve("data"), peer, http)
                .command(listingClasses(ofServer), List.of("--initial-cluster", "n1=" + peer));
        try (ServerProcess server = ServerProcess.run(folder, "server", serve)) {
            server.awaitOut(line -> line.startsWith("ready id=n1 "), ServerCluster.SOON);
            run(listingClasses(ofCommand, "put", "key", "value", "--endpoints=http://" + http, "--timeout=60s"));
            server.signal("TERM");
            server.awaitExit(ServerCluster.SOON);
        }
        List<String> lines = new ArrayList<>(wholeLines(ofServer));
        lines.addAll(wholeLines(ofCommand));
        return lines.stream()
                // Java numbers the classes anew in each list.
                .filter(line -> !line.matches("@cp .*|.* source: .*"))
                .map(line -> line.replaceFirst(" id: \\d+$", ""))
                .distinct()
                .toList();
    }

    /** A JVM that halts may leave its last line half written. */
    private static List<String> wholeLines(Path list) throws IOException {
        List<String> lines = Files.readAllLines(list);
        return lines.subList(0, lines.size() - 1);
    }

    private List<String> listingClasses(Path list, String... arguments) {
        return JAVA.with("-XX:DumpLoadedClassList=" + list).running(jar, arguments);
    }

    private void run(List<String> command) {
        try (ServerProcess process = ServerProcess.run(folder, "step", command)) {
            assertThat(process.awaitExit(ServerCluster.SOON))
                    .as(process.everything())
                    .isZero();
        }
    }
}
