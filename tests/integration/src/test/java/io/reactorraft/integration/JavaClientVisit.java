package io.reactorraft.integration;

import io.reactorraft.Codec;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RaftClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** An application that writes a key with the Java client. */
final class JavaClientVisit {

    private static final Duration SOON = Duration.ofMinutes(1);

    private JavaClientVisit() {}

    /** With the files that {@code certs} has made for clients. */
    static RaftClientBuilder secured(String addresses, Path files) {
        return RaftClient.builder(List.of(addresses.split(",")))
                .trust(files.resolve("ca.pem"))
                .tokenFile(files.resolve("write.token"));
    }

    static void write(RaftClientBuilder builder) {
        RaftClient client = builder.requestTimeout(SOON).build();
        try {
            client.keys(Codec.utf8()).put("visit", "1").block();
        } finally {
            client.close().block(SOON);
        }
    }

    /** Writes until it is killed or a write fails, and prints a line after each. Arguments: those of {@link #secured}. */
    public static void main(String[] arguments) {
        RaftClient client = secured(arguments[0], Path.of(arguments[1]))
                .requestTimeout(SOON)
                .build();
        while (true) {
            client.keys(Codec.utf8())
                    .put("visit", "1")
                    .delaySubscription(Duration.ofMillis(100))
                    .block();
            System.out.println("written");
        }
    }
}
