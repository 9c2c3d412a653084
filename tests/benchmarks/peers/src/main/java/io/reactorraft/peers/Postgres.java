package io.reactorraft.peers;

import com.sun.security.auth.module.UnixSystem;
import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ServerProgram;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A PostgreSQL server from Debian's package or from the PATH. It has the default settings, so it fsyncs each commit. */
final class Postgres {
    private static final String USER = "benchmark";
    private static final int SPARE_CONNECTIONS = 10;

    private Postgres() {}

    static String url(Place place) {
        return "jdbc:postgresql://" + place.address(0, 0) + "/postgres?user=" + USER;
    }

    static void start(Place place, int connections) throws IOException, InterruptedException {
        String data = place.data().toString();
        Process init = new ProcessBuilder(command("initdb", "-D", data, "-U", USER, "--auth=trust", "--no-locale"))
                .redirectErrorStream(true)
                .start();
        init.getInputStream().transferTo(System.err);
        if (init.waitFor() != 0) {
            throw new BenchmarkException("initdb ended with " + init.exitValue());
        }
        ServerProgram.start(command(
                "postgres",
                "-D",
                data,
                "--listen_addresses=" + Place.HOST,
                "--port=" + place.port(0, 0),
                "--unix_socket_directories=",
                "--max_connections=" + (connections + SPARE_CONNECTIONS)));
    }

    private static List<String> command(String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (new UnixSystem().getUid() == 0) {
            // PostgreSQL needs another user than root, and the namespace for --delay has no other.
            command.addAll(List.of("unshare", "--map-user=1000", "--map-group=1000"));
        }
        command.add(Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
                .flatMap(Stream::of)
                .map(version -> new File(version, "bin/" + program))
                .filter(File::canExecute)
                .max(Comparator.naturalOrder())
                .map(File::getPath)
                .orElse(program));
        command.addAll(List.of(arguments));
        return command;
    }
}
