package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assumptions.abort;

import io.reactorraft.launcher.Java;
import io.reactorraft.testkit.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What {@code tests/released/build} has made of a release. */
final class ReleasedBuild {
    private static final Map<Path, List<String>> SERVERS = new ConcurrentHashMap<>();

    private ReleasedBuild() {}

    /** The server's jar. Without a complete build the test fails if the variable {@code CI} is set, and else it is skipped. */
    static Path jar(Path build, Map<String, String> environment) {
        Path jar = build.resolve("server/raft-server/target/raft-server.jar");
        if (Files.exists(build.resolve("done")) && Files.exists(jar)) {
            return jar.toAbsolutePath().normalize();
        }
        String advice = "the released server is not built: run tests/released/build " + build.getFileName();
        if (environment.containsKey("CI")) {
            throw new AssertionError(advice);
        }
        return abort("skipped: " + advice);
    }

    /** The command that runs the jar. As in {@link QuickStart}, an archive of classes makes each start cheaper. */
    static List<String> server(Path jar) {
        return SERVERS.computeIfAbsent(jar, unused -> {
            Path archive = jar.resolveSibling("classes-" + Runtime.version() + ".jsa");
            if (!Files.exists(archive)) {
                writeArchive(jar, archive);
            }
            return Files.exists(archive) ? command(jar, "-XX:SharedArchiveFile=" + archive) : command(jar);
        });
    }

    private static List<String> command(Path jar, String... flags) {
        List<String> command = new ArrayList<>(List.of(Java.program()));
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-Xshare:auto", "-Xlog:cds=off", "-Xlog:cds+dynamic=off"));
        command.addAll(List.of(flags));
        command.addAll(List.of("-jar", jar.toString()));
        return List.copyOf(command);
    }

    /**
     * Lists the classes that a server loads, and has another JVM dump them: without the lambdas, at which JDK 17 crashes. The JVMs
     * of other tests may do the same, so the archive appears by a rename.
     */
    private static void writeArchive(Path jar, Path archive) {
        try {
            Path folder = Files.createTempDirectory(requireNonNull(jar.getParent()), "archive-");
            Path list = folder.resolve("classes.txt");
            Path written = folder.resolve("classes.jsa");
            serveOnce(folder, command(jar, "-XX:DumpLoadedClassList=" + list));
            List<String> loaded = new ArrayList<>(Files.readAllLines(list));
            loaded.removeIf(line -> line.startsWith("@lambda-proxy"));
            Files.write(list, loaded);
            List<String> dump =
                    command(jar, "-Xshare:dump", "-XX:SharedClassListFile=" + list, "-XX:SharedArchiveFile=" + written);
            try (ServerProcess dumping = ServerProcess.runIn(folder, folder, "dump", dump)) {
                if (dumping.awaitExit(SOON) == 0) {
                    Files.move(written, archive, StandardCopyOption.ATOMIC_MOVE);
                }
            }
            Folders.delete(folder);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void serveOnce(Path folder, List<String> server) {
        List<Integer> ports = FreePorts.find(2);
        try (MemberProcesses single =
                new MemberProcesses(folder, "archive", ports.subList(0, 1), ports.subList(1, 2))) {
            single.start("n1", server);
            single.awaitReady("n1");
            single.json("n1", "PUT", "/v1/kv/key", "value");
            single.get("n1", "/v1/kv");
            single.stop("n1");
        }
    }
}
