package io.reactorraft.spring.starter.client;

import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A cluster of one {@code raft-server}, with TLS and tokens. It has a process of its own, so the test needs none of its libraries. */
record RealServer(Process process, String address, Path clientFiles) implements AutoCloseable {

    static RealServer start(Path directory) throws IOException, InterruptedException {
        if (run(directory, "certs", "n1=127.0.0.1:" + FreePorts.one()).waitFor() != 0) {
            throw new IOException(Files.readString(directory.resolve("certs.log")));
        }
        String address = "127.0.0.1:" + FreePorts.one();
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
        List<String> command = Java.quick().running(Path.of(System.getProperty("raft.server.jar")), arguments);
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(arguments[0] + ".log").toFile())
                .start();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
