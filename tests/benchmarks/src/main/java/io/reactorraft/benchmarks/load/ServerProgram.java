package io.reactorraft.benchmarks.load;

import java.io.IOException;
import java.util.List;

/** A server that runs as a child of its member's process. */
public final class ServerProgram {
    /** Clients spread their requests over so many keys. */
    public static final int KEYS = 1024;

    private ServerProgram() {}

    /** The server's end ends this process, too. */
    public static void start(List<String> command) throws IOException {
        Process server = new ProcessBuilder(command).redirectErrorStream(true).start();
        Daemons.start("server", () -> {
            server.getInputStream().transferTo(System.err);
            throw new BenchmarkException(command.get(0) + " ended with " + server.waitFor());
        });
    }
}
