package io.reactorraft.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** The commands of one kind of database server. */
interface DatabaseProgram {

    String USER = "raft";
    String PASSWORD = "secret-of-the-test";

    String scheme();

    String database();

    /** Prepares the folder, and gives the command that makes the data directory in it. */
    ProcessBuilder initialize(Path folder) throws IOException;

    ProcessBuilder serve(Path folder, int port);

    /** Lets the address's network in, and gives the command that serves there. */
    default ProcessBuilder serveAt(String address, Path folder, int port) throws IOException {
        throw new UnsupportedOperationException(scheme() + " serves only on the loopback address");
    }

    String readyMessage();

    /** The signal that stops the server without waiting for its clients. */
    String stopSignal();

    /** The folder below which the package lies, to judge by one of its files. */
    static Path rootOf(String debianPackage, Predicate<Path> hasProgram) {
        Path root = Path.of(System.getenv().getOrDefault("REACTOR_RAFT_DATABASES", "/"))
                .toAbsolutePath();
        return Stream.of(root, Path.of("/")).filter(hasProgram).findFirst().orElseGet(() -> {
            String message = "This test needs the package " + debianPackage;
            if (Boolean.parseBoolean(System.getenv("CI"))) {
                throw new IllegalStateException(message);
            }
            return Assumptions.abort(message);
        });
    }

    /** A command that finds the libraries which were unpacked with its program. */
    static ProcessBuilder command(Path root, List<String> words) {
        ProcessBuilder command = new ProcessBuilder(words);
        if (root.getParent() != null) {
            command.environment()
                    .put(
                            "LD_LIBRARY_PATH",
                            Stream.of("lib", "usr/lib")
                                    .flatMap(lib -> children(root.resolve(lib)))
                                    .map(Path::toString)
                                    .filter(folder -> folder.contains("-linux-"))
                                    .collect(Collectors.joining(":")));
        }
        return command;
    }

    static Stream<Path> children(Path folder) {
        return Stream.ofNullable(folder.toFile().list()).flatMap(Stream::of).map(folder::resolve);
    }
}
