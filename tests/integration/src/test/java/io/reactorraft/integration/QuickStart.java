package io.reactorraft.integration;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.launcher.Serve;
import io.reactorraft.testkit.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How tests start the jar. They do so hundreds of times, and an archive of its classes halves the work of a start. The first JVM that
 * needs the archive makes it for all others.
 */
final class QuickStart {
    private static final Java JAVA = Java.quick().with("-Xmx256m");
    private static final Path FOLDER = Path.of("target/quick-start").toAbsolutePath();
    private static final Path ARCHIVE = FOLDER.resolve("server.jsa");

    private static @Nullable List<String> command;

    private QuickStart() {}

    /** {@code java … -jar raft-server.jar}, to which arguments are added. */
    static synchronized List<String> jar() {
        if (command == null) {
            try (FileChannel lock = FileChannel.open(FOLDER.resolveSibling("quick-start.lock"), CREATE, WRITE)) {
                lock.lock();
                provideArchive();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            command = List.copyOf(JAVA.with("-XX:SharedArchiveFile=" + ARCHIVE, "-Xlog:cds=off")
                    .running(ServerProcess.JAR));
        }
        return command;
    }

    private static void provideArchive() throws IOException {
        Path madeFor = FOLDER.resolve("made-for.txt");
        String present = JAVA.running(ServerProcess.JAR) + " " + Runtime.version() + " "
                + Files.getLastModifiedTime(ServerProcess.JAR);
        if (Files.exists(madeFor) && Files.readString(madeFor).equals(present)) {
            return;
        }
        Folders.delete(Files.createDirectories(FOLDER));
        Files.createDirectories(FOLDER);
        Path classes = Files.write(FOLDER.resolve("classes.list"), usualClasses());
        Java archived = JAVA.with("-XX:SharedArchiveFile=" + ARCHIVE);
        String jar = ServerProcess.JAR.toAbsolutePath().toString();
        run(archived.command("-Xshare:dump", "-XX:SharedClassListFile=" + classes, "-cp", jar));
        // Without this flag, Java passes over an archive that does not fit, and the tests only get slow.
        run(archived.with("-Xshare:on").running(ServerProcess.JAR, "--version"));
        Files.writeString(madeFor, present);
    }

    /** What a server and a command load for a write. */
    private static List<String> usualClasses() throws IOException {
        Path ofServer = FOLDER.resolve("server.list");
        Path ofCommand = FOLDER.resolve("command.list");
        String peer = "127.0.0.1:" + FreePorts.one();
        String http = "127.0.0.1:" + FreePorts.one();
        List<String> serve = new Serve("quick-start", "n1", FOLDER.resolve("data"), peer, http)
                .command(listingClasses(ofServer), List.of("--initial-cluster", "n1=" + peer));
        try (ServerProcess server = ServerProcess.run(FOLDER, "server", serve)) {
            server.awaitOut(line -> line.startsWith("ready id=n1 "), ServerCluster.SOON);
            run(listingClasses(ofCommand, "put", "key", "value", "--endpoints=http://" + http, "--timeout=60s"));
            server.signal("TERM");
            server.awaitExit(ServerCluster.SOON);
        }
        List<String> lines = new ArrayList<>(wholeLines(ofServer));
        lines.addAll(wholeLines(ofCommand));
        return lines.stream()
                // Java 17 fails on lambdas for picocli. Later versions number the classes anew in each list.
                .filter(line -> !line.matches("@lambda-proxy.*picocli.*|@cp .*|.* source: .*"))
                .map(line -> line.replaceFirst(" id: \\d+$", ""))
                .distinct()
                .toList();
    }

    /** A JVM that halts may leave its last line half written. */
    private static List<String> wholeLines(Path list) throws IOException {
        List<String> lines = Files.readAllLines(list);
        return lines.subList(0, lines.size() - 1);
    }

    private static List<String> listingClasses(Path list, String... arguments) {
        return JAVA.with("-XX:DumpLoadedClassList=" + list).running(ServerProcess.JAR, arguments);
    }

    private static void run(List<String> command) {
        try (ServerProcess process = ServerProcess.run(FOLDER, "step", command)) {
            assertThat(process.awaitExit(ServerCluster.SOON))
                    .as(process.everything())
                    .isZero();
        }
    }
}
