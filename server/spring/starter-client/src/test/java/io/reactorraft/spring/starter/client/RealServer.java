package io.reactorraft.spring.starter.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A cluster of one {@code raft-server}, with TLS and tokens. It has a process of its own, so the test needs none of its libraries. */
record RealServer(Process process, String address, Path clientFiles) implements AutoCloseable {

    static RealServer start(Path directory) throws IOException, InterruptedException {
        if (run(directory, "certs", "n1=127.0.0.1:" + freePort()).waitFor() != 0) {
            throw new IOException(Files.readString(directory.resolve("certs.log")));
        }
        String address = "127.0.0.1:" + freePort();
        Process process = run(
                directory,
                "serve",
                "--config=certs/n1/server.yaml",
                "--data-dir=data",
                "--http-listen=127.0.0.1:0",
                "--rsocket-listen=" + address);
        return new RealServer(process, address, directory.resolve("certs/client"));
    }

    private static Process run(Path directory, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-jar",
                System.getProperty("raft.server.jar")));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(arguments[0] + ".log").toFile())
                .start();
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
